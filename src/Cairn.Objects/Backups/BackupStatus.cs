using System.Text.Json;
using Cairn.Objects.Documents;

namespace Cairn.Objects.Backups;

/// <summary>The schedule and the latest results of the whole-store backup. It is a document, so every node can read it.</summary>
/// <param name="Target">The directory or URL of the backup, without credentials.</param>
/// <param name="Since">When the store began to use this target.</param>
/// <param name="Every">The interval between runs.</param>
/// <param name="Keep">How long restore points are kept.</param>
/// <param name="VerifyEvery">The interval between verifications.</param>
public sealed record BackupStatus(string Target, DateTimeOffset Since, TimeSpan Every, TimeSpan Keep, TimeSpan VerifyEvery)
{
    public const string DocumentName = "backup/status";

    /// <summary>This keeps a short interval from raising an alert during a slow run or a restart.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromHours(1);

    /// <summary>The latest run. Like the other outcomes, it is null until the first attempt has ended.</summary>
    public BackupOutcome? Run { get; init; }

    public BackupOutcome? Verification { get; init; }

    public BackupOutcome? Pruning { get; init; }

    public BackupOutcome? SampleRestore { get; init; }

    /// <summary>The number of the latest finished run. A target whose runs end before this number has lost files.</summary>
    public long RunNumber { get; init; }

    /// <summary>Reads the status, from the cache if possible.</summary>
    /// <returns>A null value if the store has no backup schedule; or ReadQuorumLost.</returns>
    public static async ValueTask<ObjectResult<BackupStatus?>> FindAsync(DocumentCatalog documents, CancellationToken cancellationToken)
    {
        ObjectResult<Document?> found = (await documents.FindAsync(DocumentName, cancellationToken)).OrNone();
        return new(found.Error, Of(found.Value));
    }

    public static BackupStatus? Of(Document? document) =>
        document?.Decode(static content => JsonSerializer.Deserialize(content.Span, BackupStatusJson.Default.BackupStatus)!);

    /// <summary>Whether two intervals and a grace period have passed without a successful run.</summary>
    public bool IsOverdue(DateTimeOffset now) => now - (Run?.LastSuccess ?? Since) > (2 * Every) + Grace;

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, BackupStatusJson.Default.BackupStatus);
}
