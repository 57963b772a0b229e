using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Writes rows in the text format or as CSV, byte for byte as PostgreSQL does.</summary>
internal sealed class CopyEncoder(CopyOptions options, IReadOnlyList<string> columns)
{
    private readonly bool[] _isAlwaysQuoted = options.Select(CopyOptions.ForceQuote, columns);
    private readonly SearchValues<byte> _needsQuotes =
        SearchValues.Create(options.Delimiter, options.Quote, (byte)'\n', (byte)'\r');

    private readonly SearchValues<byte> _needsEscape = options.IsCsv
        ? SearchValues.Create(options.Quote, options.Escape)
        : SearchValues.Create([options.Delimiter, (byte)'\\', .. Controls]);

    private static ReadOnlySpan<byte> Controls => "\b\f\n\r\t\v"u8;

    private static ReadOnlySpan<byte> ControlLetters => "bfnrtv"u8;

    public FieldWriter EncodeHeader(FieldWriter line)
    {
        foreach ((int index, string name) in columns.Index())
        {
            WriteValue(Encoding.UTF8.GetBytes(name), isAlwaysQuoted: false, line);
            line.Byte(index + 1 < columns.Count ? options.Delimiter : '\n');
        }

        return line;
    }

    /// <param name="row">The body of a DataRow message with values in the text format.</param>
    /// <param name="line">Receives the line.</param>
    public FieldWriter Encode(ReadOnlySpan<byte> row, FieldWriter line)
    {
        row = row[sizeof(short)..];
        for (int index = 0; index < columns.Count; index++)
        {
            int length = BinaryPrimitives.ReadInt32BigEndian(row);
            row = row[sizeof(int)..];
            if (length < 0)
            {
                line.Bytes(options.Null);
            }
            else
            {
                WriteValue(row[..length], _isAlwaysQuoted[index], line);
                row = row[length..];
            }

            line.Byte(index + 1 < columns.Count ? options.Delimiter : '\n');
        }

        return line;
    }

    private void WriteValue(ReadOnlySpan<byte> value, bool isAlwaysQuoted, FieldWriter line)
    {
        if (!options.IsCsv)
        {
            WriteEscaped(value, (byte)'\\', line);
        }
        else if (isAlwaysQuoted || value.ContainsAny(_needsQuotes) || value.SequenceEqual(options.Null)
            || (columns.Count == 1 && value.SequenceEqual(@"\."u8)))
        {
            WriteEscaped(value, options.Escape, line.Byte(options.Quote));
            line.Byte(options.Quote);
        }
        else
        {
            line.Bytes(value);
        }
    }

    private void WriteEscaped(ReadOnlySpan<byte> value, byte escape, FieldWriter line)
    {
        while (value.IndexOfAny(_needsEscape) is >= 0 and var found)
        {
            int control = options.IsCsv ? -1 : Controls.IndexOf(value[found]);
            line.Bytes(value[..found]).Byte(escape).Byte(control < 0 ? value[found] : ControlLetters[control]);
            value = value[(found + 1)..];
        }

        line.Bytes(value);
    }
}
