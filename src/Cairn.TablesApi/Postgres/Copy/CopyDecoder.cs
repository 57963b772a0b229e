namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Splits the data of a COPY into rows and fields.</summary>
/// <remarks>
/// Invariant: the rows do not depend on how the data is divided into pieces, and the input is changed only within a row
/// that is complete. See: PostgreSQL's manual, COPY, "File Formats".
/// </remarks>
internal abstract class CopyDecoder
{
    /// <summary>The fields of the last row that was read. They refer to the input of that call.</summary>
    public CopyRow Row { get; } = new();

    /// <summary>Whether the last call has read a row, and not a marker.</summary>
    public bool HasRow { get; protected set; }

    /// <summary>
    /// The number of the line on which the current row begins. In the binary format, it counts the rows.
    /// </summary>
    public long Line { get; protected set; } = 1;

    public static CopyDecoder Create(CopyOptions options) => options.Format switch
    {
        CopyFormat.Text => new TextDecoder(options),
        CopyFormat.Csv => new CsvDecoder(options),
        _ => new BinaryDecoder(),
    };

    /// <summary>Reads one row or marker from the start of the input, and decodes its fields in place.</summary>
    /// <param name="input">The data that no earlier call has consumed.</param>
    /// <param name="isLast">Whether the input reaches the end of the data.</param>
    /// <returns>The number of bytes consumed. It is 0 if more data is needed, or if there is none left.</returns>
    public abstract int Read(Span<byte> input, bool isLast);
}
