using System.Text.Json;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>A key of payloads, with what a batch has found out about it.</summary>
/// <param name="name">The folded name of its column.</param>
/// <param name="column">That column, if the table has it.</param>
internal sealed class PayloadKey(string name, Column? column)
{
    private readonly bool _isText = column is null or { Type: "string" };
    private ValueKinds _fitting;

    public string Name => name;

    public Column? Column => column;

    /// <summary>What stands before its value in a line of the log.</summary>
    public byte[] Start { get; } =
        [.. ",\""u8, .. JsonEncodedText.Encode(name, JsonText.Writing.Encoder).EncodedUtf8Bytes, .. "\":"u8];

    /// <summary>The kinds of values that the batch has recorded for it.</summary>
    public ValueKinds Kinds { get; set; }

    /// <summary>The table has no column for it, and no room to add one.</summary>
    public bool LacksRoom { get; set; }

    /// <summary>Removes the quotes of a text that is a number or a boolean for the column, and returns the value's kind.</summary>
    public ValueKinds Unquote(ref ReadOnlySpan<byte> value) =>
        !_isText && QuotedValue.Unquote(ref value, column!.Type) is not ValueKinds.None and var kind ? kind : ValueKinds.Text;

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
