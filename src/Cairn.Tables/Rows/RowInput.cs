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

    /// <summary>The caller has resolved the keys with <see cref="KeyNames"/>, so each is the name of its column.</summary>
    public bool HasColumnNames { get; init; }

    /// <summary>Numbers and booleans in quotes count as such, unless the table rejects misfits.</summary>
    internal bool Unquotes { get; init; }

    /// <summary>It deletes the row with its ID. In an exact table, the payload holds the primary key instead.</summary>
    internal bool IsDeletion { get; init; }

    /// <summary>By their keys, the types that new columns should get.</summary>
    internal IReadOnlyDictionary<string, string>? Types { get; init; }
}
