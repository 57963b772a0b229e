namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>
/// A statement that exists only on this port, because it works with portals or with messages of its own.
/// </summary>
internal abstract record PortCommand
{
    /// <summary>The text of the query that the statement contains, if any.</summary>
    public string? Query { get; init; }
}
