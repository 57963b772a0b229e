using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Marks;
using Cairn.Drives.Os;
using Cairn.Drives.Registers;
using Cairn.Drives.Salvage;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Mounting;

/// <summary>What the repair of an index works with. The caller holds the drive's lock, and its index is closed.</summary>
internal sealed record IndexRepairParts
{
    public required DriveId Drive { get; init; }

    public required OsDriveFiles Files { get; init; }

    public required DriveThreads Threads { get; init; }

    public required RocksDbEnvironment Environment { get; init; }

    /// <summary>Folders to search for a write-ahead log that is stored outside the drive.</summary>
    public IReadOnlyList<string> LogFolders { get; init; } = [];

    /// <summary>
    /// True if no other drive can make up for a loss. The shard files that no readable register uses are then kept with
    /// the old index.
    /// </summary>
    public bool IsThorough { get; init; }

    /// <summary>Decides whether the old index may be deleted if the new one does not fit beside it. Null means never.</summary>
    public Func<Testimony?, CancellationToken, ValueTask<bool>>? IsIndexSpareAsync { get; init; }

    /// <summary>Called for each key that this or earlier damage is known to concern. A key may occur more than once.</summary>
    public Action<RegisterKey, KeyDamage>? OnDamagedKey { get; init; }

    /// <summary>Called with the number of rows that have been copied so far.</summary>
    public Action<long>? OnProgress { get; init; }
}
