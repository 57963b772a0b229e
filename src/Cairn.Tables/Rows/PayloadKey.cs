using System.Text;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>A key of payloads, with what a batch has found out about it.</summary>
/// <param name="raw">As the payload has it.</param>
/// <param name="name">The name of its column.</param>
/// <param name="column">That column, if the table has it.</param>
internal sealed class PayloadKey(byte[] raw, string name, Column? column)
{
    private ValueKinds _fitting;

    public byte[] Raw => raw;

    public string Name => name;

    public Column? Column => column;

    /// <summary>What stands before its value in a line of the log. A cleaned name needs no escapes.</summary>
    public byte[] Start { get; } = Encoding.UTF8.GetBytes($",\"{name}\":");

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

        return ValueConversion.Convert(value, column.Type) is null ? $"The value of {name} is not a valid {column.Type}" : null;
    }
}
