namespace Cairn.Tables.Queries;

/// <summary>The namespaces, tables and views that one caller may see, sorted by name.</summary>
public sealed record CatalogListing(IReadOnlyList<string> Namespaces, IReadOnlyList<Relation> Relations)
{
    /// <summary>The comments of those namespaces that have one.</summary>
    public IReadOnlyDictionary<string, string> Comments { get; init; } = new Dictionary<string, string>();
}
