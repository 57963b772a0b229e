using Cairn.Tables;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Parquet;

/// <summary>Checks the footer of a user's Parquet file, and divides its rows into pieces.</summary>
internal static class UploadFooter
{
    // A piece may be held in a table and sorted, at 16 bytes per cell and with a second copy of its text.
    private const int MemoryPerCell = 64;
    private const int MemoryPerByte = 8;

    // The files of all pieces go into one commit.
    private const int MaxPieces = 100_000;

    /// <summary>Joins small row groups and splits large ones, for a worker with this much memory.</summary>
    /// <returns>The pieces, and the columns.</returns>
    /// <exception cref="TableException">Invalid: the file cannot be loaded.</exception>
    public static (List<RowSpan> Pieces, IReadOnlyList<ParquetColumn> Columns) Read(string path, long memoryBytes)
    {
        using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite);
        try
        {
            ThriftStruct fields = ParquetFooter.ReadFields(file, RandomAccess.GetLength(file));
            if (ParquetFooter.FindWideDecimal(fields) is { } column)
            {
                throw TableException.Invalid(
                    $"The column {column} is a decimal of more than {ColumnTypes.MaxPrecision} digits, which cannot be read exactly. "
                    + "Export it as a narrower decimal or as text.");
            }

            return (Divide(fields, memoryBytes), ParquetFooter.From(fields, RandomAccess.GetLength(file)).Columns);
        }
        catch (InvalidDataException failure)
        {
            throw TableException.Invalid($"The Parquet file cannot be read. {failure.Message}");
        }
    }

    private static List<RowSpan> Divide(ThriftStruct fields, long memoryBytes)
    {
        // The table adds an id and a timestamp.
        double rowBytes = (fields.GetList<ThriftStruct>(2).Count() + 2.0) * MemoryPerCell;
        List<RowSpan> pieces = [];
        (long first, double freeBytes) = (0, 0);
        foreach (ThriftStruct group in fields.GetList<ThriftStruct>(4).Where(group => group.FindNumber(3) != 0))
        {
            long rows = group.FindNumber(3) ?? -1;
            double neededBytes = Math.Max(rows * rowBytes, (double)(group.FindNumber(2) ?? 0) * MemoryPerByte);
            double parts = Math.Min(rows, Math.Ceiling(neededBytes / memoryBytes));
            if (rows < 0 || pieces.Count + parts > MaxPieces)
            {
                throw new InvalidDataException("Its row count is invalid or too large. Split the file.");
            }

            if (neededBytes <= freeBytes)
            {
                pieces[^1] = pieces[^1] with { Last = first + rows - 1 };
            }
            else
            {
                freeBytes = memoryBytes;
                for (long part = 0, count = (long)parts; part < count; part++)
                {
                    pieces.Add(new RowSpan(first + (rows * part / count), first + (rows * (part + 1) / count) - 1));
                }
            }

            (first, freeBytes) = (first + rows, freeBytes - neededBytes);
        }

        return pieces;
    }
}
