using Cairn.Tables.Engine;

namespace Cairn.Tables.Queries;

/// <param name="Columns">Names and SQL types.</param>
/// <param name="Rows">Each a JSON object in UTF-8. Timestamps are RFC 3339 text.</param>
/// <param name="NextCursor">Null on the last page. Any node takes it, for an hour.</param>
public sealed record QueryPage(IReadOnlyList<ResultColumn> Columns, IReadOnlyList<ReadOnlyMemory<byte>> Rows, string? NextCursor)
{
    public bool IsCached { get; init; }

    /// <summary>The tables that the statement names; empty for later pages.</summary>
    public IReadOnlyList<string> Tables { get; init; } = [];

    /// <summary>For example "select", "insert" or "create table".</summary>
    public string Kind { get; init; } = "select";
}
