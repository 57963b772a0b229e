using System.Text.Json;
using Cairn.Backup.Format;
using Cairn.Objects.Documents;

namespace Cairn.StoreBackup.Format;

/// <summary>The document through which the nodes of a new store coordinate its restore. It stays when the restore is done.</summary>
/// <param name="Source">The deployment id of the store that last wrote to the backup.</param>
/// <param name="Point">The state that is restored.</param>
/// <param name="Nodes">The nodes that have the master keys and are waiting for the restore.</param>
internal sealed record RestoreCheckpoint(string Source, RestorePoint Point, string[] Nodes)
{
    public const string DocumentName = "backup/restore";

    /// <summary>The time that the operator asked for, or null for the latest point.</summary>
    public DateTimeOffset? Requested { get; init; }

    /// <summary>The time of the backup's latest run. A later run shows that the original store is still alive.</summary>
    public DateTimeOffset? LatestRun { get; init; }

    /// <summary>Whether the store may hold restored data.</summary>
    public bool IsStarted { get; init; }

    public bool IsDone { get; init; }

    public long FailureCount { get; init; }

    public static RestoreCheckpoint? Of(Document? document) =>
        document is null ? null : JsonSerializer.Deserialize(document.Content.Span, RecoveryJson.Default.RestoreCheckpoint);

    public static async Task<RestoreCheckpoint?> ReadAsync(DocumentCatalog documents, CancellationToken cancellationToken) =>
        Of((await documents.ReadAsync(DocumentName, cancellationToken)).OrNone().Demand());

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, RecoveryJson.Default.RestoreCheckpoint);
}
