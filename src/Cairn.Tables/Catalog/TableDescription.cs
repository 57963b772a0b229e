using Cairn.Tables.Schemas;

namespace Cairn.Tables.Catalog;

/// <param name="Name">Without the namespace if that is the default one.</param>
/// <param name="Settings">What the user has set.</param>
/// <param name="Columns">Also those that only the log has so far.</param>
/// <param name="Created">When the table was made.</param>
/// <param name="Statistics">Figures of files and log together.</param>
/// <param name="Snapshots">The states that a query can ask for, the oldest first.</param>
/// <param name="MetadataLocation">The Iceberg metadata file, as an s3 address.</param>
public sealed record TableDescription(
    string Name,
    TableSettings Settings,
    IReadOnlyList<ColumnDeclaration> Columns,
    DateTimeOffset Created,
    TableStatistics Statistics,
    IReadOnlyList<SnapshotDescription> Snapshots,
    string MetadataLocation)
{
    /// <summary>The table has only its declared columns.</summary>
    public bool IsExact { get; init; }
}
