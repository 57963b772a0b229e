namespace Cairn.Tables.Catalog;

/// <summary>The Iceberg properties in which Cairn keeps what must change together with the files.</summary>
internal static class TableProperties
{
    public const string Prefix = "cairn.";
    public const string Name = "cairn.name";
    public const string Created = "cairn.created-ms";

    /// <summary>Tables that other engines have made do not have it.</summary>
    public const string Settings = "cairn.settings";

    /// <summary>For each lane, the last number that is in the files.</summary>
    public const string Folded = "cairn.log.folded";

    public const string Dropped = "cairn.dropped-ms";

    /// <summary>The files of the dropped table are being deleted, so it cannot be restored.</summary>
    public const string Purged = "cairn.purged";
}
