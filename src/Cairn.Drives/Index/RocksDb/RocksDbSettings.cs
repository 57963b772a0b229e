namespace Cairn.Drives.Index.RocksDb;

/// <summary>The location of one index, and the resources that it shares with others.</summary>
public sealed record RocksDbSettings
{
    public required RocksDbEnvironment Environment { get; init; }

    /// <summary>Folder of the index.</summary>
    public required string Path { get; init; }

    /// <summary>
    /// The folder of the write-ahead log if that is on a faster device, or null to store it with the index.
    /// </summary>
    public string? WalDirectory { get; init; }

    /// <summary>The folder for RocksDB's own messages, or null to store them with the index.</summary>
    public string? LogDirectory { get; init; }

    public RocksDbMode Mode { get; init; }

    /// <summary>If it returns true, a writable opening reports a gap in the log as damage, instead of replaying the rest.</summary>
    public Func<bool>? CanRepair { get; init; }

    /// <summary>Returns whether a row of Heads has a pending value. Without it, such rows are not tracked.</summary>
    public Func<ReadOnlyMemory<byte>, bool>? IsPendingHead { get; init; }
}
