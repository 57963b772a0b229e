namespace Cairn.Tables;

/// <summary>What an operator sets for all tables of a node.</summary>
public sealed record TableOptions
{
    public required string NodeId { get; init; }

    /// <summary>Where clients reach this node, for the list of nodes.</summary>
    public string Address { get; init; } = "";

    /// <summary>A table's log is folded when it has this many rows, unless the table has a setting of its own.</summary>
    public int FlushRows { get; init; } = 10_000;

    /// <summary>A table's log is folded when its oldest row is this old, unless the table has a setting of its own.</summary>
    public TimeSpan FlushInterval { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The keys of a table are indexed once this many of its rows, or more than this many of its files, are not.</summary>
    public long UnindexedRows { get; init; } = 131_072;

    /// <inheritdoc cref="UnindexedRows"/>
    public int UnindexedFiles { get; init; } = 64;

    public bool IsResultCacheEnabled { get; init; } = true;

    /// <summary>Whether results of slow queries also go to the store, for all nodes.</summary>
    public bool IsResultCacheShared { get; init; }

    public TimeSpan ResultCacheLife { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Null: backups are made only on request.</summary>
    public TimeSpan? BackupInterval { get; init; } = TimeSpan.FromHours(1);

    public int BackupRetentionDays { get; init; } = 30;

    /// <summary>The pause between two rounds of compaction, retention and expiry.</summary>
    public TimeSpan MaintenanceInterval { get; init; } = TimeSpan.FromMinutes(5);
}
