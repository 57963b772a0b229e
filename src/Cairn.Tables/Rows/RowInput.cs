namespace Cairn.Tables.Rows;

/// <param name="Id">Null or empty: the table makes one.</param>
/// <param name="Timestamp">Null: now.</param>
/// <param name="Payload">A JSON object in UTF-8, each key a column. It is checked, and not used after the call that took it.</param>
public readonly record struct RowInput(string? Id, DateTimeOffset? Timestamp, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The members of the payload that count, if the caller has read them already; null for all.</summary>
    public JsonMembers? Members { get; init; }

    /// <summary>Says whether a key comes from a file's text column, which can hold the text of JSON values.</summary>
    public Func<string, bool>? IsText { get; init; }
}
