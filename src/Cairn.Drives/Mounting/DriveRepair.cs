using Cairn.Drives.Format;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Os;
using Cairn.Drives.Registers;
using Cairn.Drives.Salvage;

namespace Cairn.Drives.Mounting;

/// <summary>Repairs the index of a drive that no node has open.</summary>
public static class DriveRepair
{
    /// <summary>Builds a new index from what is readable, and keeps the old one. Durable on completion.</summary>
    /// <param name="path">The absolute path of the drive.</param>
    /// <param name="logFolders">Folders to search for a write-ahead log that is stored outside the drive.</param>
    /// <param name="onDamagedKey">Called for each key that this or earlier damage is known to concern, possibly more than once.</param>
    /// <param name="onProgress">Called with the number of rows that have been copied so far.</param>
    /// <param name="cancellationToken">After a cancellation, the old index is still in use.</param>
    /// <exception cref="DriveIoException">The drive is not repaired. The message is meant for the user.</exception>
    public static async Task<IndexRepairResult> RunAsync(
        string path,
        IReadOnlyList<string> logFolders,
        Action<RegisterKey, KeyDamage> onDamagedKey,
        Action<long> onProgress,
        CancellationToken cancellationToken)
    {
        DriveOwner.Demand(path);
        DriveProbe probe = DriveProber.Probe(path);
        DriveFormat format = probe.Format ?? throw new DriveIoException(DriveFault.NotFound, probe.Problem ?? "there is no drive");
        using DriveLock held = DriveLock.Take(path, token: []);
        using DriveThreads threads = new("cairn-repair", count: 2, limit: 64);
        using RocksDbEnvironment environment = new();
        IndexRepairParts parts = new()
        {
            Drive = format.Drive,
            Files = new OsDriveFiles(path, threads),
            Threads = threads,
            Environment = environment,
            LogFolders = logFolders,
            IsThorough = true,
            OnDamagedKey = onDamagedKey,
            OnProgress = onProgress,
        };
        return await IndexRepair.RunAsync(parts, cancellationToken);
    }
}
