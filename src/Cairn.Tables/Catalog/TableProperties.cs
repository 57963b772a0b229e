namespace Cairn.Tables.Catalog;

/// <summary>The Iceberg properties in which Cairn keeps what must change together with the files.</summary>
internal static class TableProperties
{
    public const string Prefix = "cairn.";
    public const string Name = "cairn.name";
    public const string Created = "cairn.created-ms";

    /// <summary>Tables that other engines have made do not have it.</summary>
    public const string Settings = "cairn.settings";

    /// <summary>The built-in columns that CREATE TABLE declared. An INSERT without a column list may omit the others.</summary>
    public const string Declared = "cairn.declared-columns";

    /// <inheritdoc cref="Schemas.Spellings"/>
    public const string Spellings = "cairn.spellings";

    /// <summary>The table has recorded spellings since its creation, so no earlier release has numbered its columns.</summary>
    public const string AllSpellings = "cairn.spellings.complete";

    /// <summary>For each lane, the last number that is in the files.</summary>
    public const string Folded = "cairn.log.folded";

    /// <summary>For each producer of a table that has many, its flushed number and since when it has had it.</summary>
    public const string Producers = "cairn.log.producers";

    /// <summary>A version of the root. Every log object that was written before that version is flushed or void.</summary>
    public const string Horizon = "cairn.log.horizon";

    /// <summary>For each lane of a Kafka source, the offset up to which its messages are in the files.</summary>
    public const string Offsets = "cairn.log.offsets";

    /// <summary>A writer of the log must remove this property before it acknowledges rows.</summary>
    public const string Fence = "cairn.log.fence";

    /// <summary>For each SERIAL column, the latest range of numbers of which none was generated.</summary>
    public const string Supplied = "cairn.serial.supplied";

    /// <summary>If "true", Cairn maintains the table of another engine. Engines may set only this one of Cairn's properties.</summary>
    public const string Maintenance = "cairn.maintenance";

    /// <summary>The definitions of the views that depended on this table or view when it was renamed.</summary>
    public const string FormerReaders = "cairn.former-readers";

    /// <summary>It changes when a purge begins. A change that was planned under another value cannot commit.</summary>
    public const string PurgeFence = "cairn.purge.fence";

    /// <summary>A purge of the deleted rows has begun and has not finished.</summary>
    public const string Purging = "cairn.purge.unfinished";

    public const string Dropped = "cairn.dropped-ms";

    /// <summary>The files of the dropped table are being deleted, so it cannot be restored.</summary>
    public const string Purged = "cairn.purged";

    /// <summary>
    /// Every flush is a commit. With Iceberg's defaults, another engine's DELETE or UPDATE fails if a flush adds rows while it runs.
    /// </summary>
    public static IReadOnlyDictionary<string, string> ForEngines { get; } = new Dictionary<string, string>
    {
        ["write.delete.isolation-level"] = "snapshot",
        ["write.update.isolation-level"] = "snapshot",
        ["write.merge.isolation-level"] = "snapshot",
        ["commit.retry.num-retries"] = "10",
    };
}
