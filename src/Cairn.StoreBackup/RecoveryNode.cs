using System.Text.Encodings.Web;
using Cairn.Backup;
using Cairn.Objects.Backups;
using Cairn.Objects.Engine;
using Cairn.Objects.Store;
using Cairn.Primitives.Clocks;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.Tables.Storage;
using Microsoft.Extensions.Logging;

namespace Cairn.StoreBackup;

/// <summary>The parts of a node that backing up and restoring a whole store need.</summary>
/// <param name="Store">The store.</param>
/// <param name="Deployment">The store's id.</param>
/// <param name="Name">The name of this node.</param>
/// <param name="Environment">The clock, the randomness and the memory budget.</param>
/// <param name="Logger">Receives progress and the names of items that failed.</param>
public sealed record RecoveryNode(ObjectStore Store, string Deployment, string Name, StoreEnvironment Environment, ILogger Logger)
{
    /// <summary>A worker may hold a pack, a block and the buffers of a transfer.</summary>
    private const long BytesPerWorker = 24 << 20;

    /// <summary>Returns the current root credential.</summary>
    public required Func<Credential> Root { get; init; }

    public required MasterKeyring MasterKeys { get; init; }

    /// <summary>The bucket that holds the tables, or null if no bucket needs special treatment.</summary>
    public TableEnvironment? Tables { get; init; }

    /// <summary>Writes an audit record, given the name of the operation, the backup's location and the outcome.</summary>
    public Action<string, string, BackupOutcome> Audit { get; init; } = static (_, _, _) => { };

    internal DateTimeOffset Now => Environment.Time.GetUtcNow();

    /// <summary>The times in a backup's catalog never go back, so a clock that awaits confirmation must not enter it.</summary>
    internal DateTimeOffset CatalogTime => Environment.Time.FindExpiryHold() is null ? Now : Environment.Time.GetExpiryTime();

    /// <summary>How many workers fit into the backup's share of the memory budget.</summary>
    internal int Workers => (int)Math.Clamp(
        Environment.Memory.BackupBytes / BytesPerWorker, 1, Environment.Sizing.ScaleWorkers(BackupWorkers.MaxCount));

    internal ParallelOptions InParallel(CancellationToken cancellationToken) => BackupWorkers.InParallel(Workers, cancellationToken);

    internal Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken) => Task.Delay(delay, Environment.Time, cancellationToken);

    /// <summary>Creates a counter that logs failures. Clients choose object keys, so control characters are escaped.</summary>
    internal BackupProgress CreateProgress() =>
        new(line => Log.ItemFailed(Logger, JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(line)));
}
