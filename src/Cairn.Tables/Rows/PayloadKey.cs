using System.Text.Json;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>A key of payloads, with what a batch has found out about it.</summary>
/// <param name="raw">As the payload has it.</param>
/// <param name="name">The folded name of its column.</param>
/// <param name="column">That column, if the table has it.</param>
internal sealed class PayloadKey(byte[] raw, string name, Column? column)
{
    private ValueKinds _fitting;

    public byte[] Raw => raw;

    public string Name => name;

    public Column? Column => column;

    /// <summary>What stands before its value in a line of the log.</summary>
    public byte[] Start { get; } =
        [.. ",\""u8, .. JsonEncodedText.Encode(name, JsonText.Writing.Encoder).EncodedUtf8Bytes, .. "\":"u8];

    /// <summary>The kinds of values that the batch has recorded for it.</summary>
    public ValueKinds Kinds { get; set; }

    /// <summary>Says so if the value does not fit the column.</summary>
    public string? FindMisfit(ValueKinds kind, ReadOnlySpan<byte> value)
    {
        if (column is null || (_fitting & kind) != 0 || ColumnTypes.FitsAsItIs(column.Type, kind))
        {
            _fitting |= kind;
            return null;
        }

        return ListConversion.Convert(value, column.Type) is null
            ? $"The value of {column.Name} is not a valid {StoredValues.Describe(column)}"
            : null;
    }
}
