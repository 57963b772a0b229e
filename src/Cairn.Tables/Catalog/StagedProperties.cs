namespace Cairn.Tables.Catalog;

/// <summary>The Iceberg properties with which transactions create and replace tables.</summary>
internal static class StagedProperties
{
    /// <summary>
    /// A session has created this table in the dropped state. The time of the drop is its last renewal.
    /// </summary>
    public const string Staged = "cairn.staged";

    /// <summary>A <see cref="Catalog.Successor"/> as JSON.</summary>
    public const string Successor = "cairn.successor";
}
