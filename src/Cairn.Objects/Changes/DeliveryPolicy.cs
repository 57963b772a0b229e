using Cairn.Objects.Documents;

namespace Cairn.Objects.Changes;

/// <summary>How a worker that delivers changes to an outside target handles an item that fails.</summary>
/// <remarks>
/// Rules: (1) If the target fails as a whole, the cursor stays where it is, and the worker probes the target with one item at a time.
/// (2) If the target refuses one item, the item is quarantined in the worker's checkpoint and retried periodically. Later items go on.
/// (3) If the quarantine is full, a refusal is handled like a failure of the whole target.
/// Invariants: the worker saves its checkpoint before it confirms the cursor, so an undelivered item is always in the log or in the
/// checkpoint.
/// Concurrency: one caller at a time. Two nodes may work for one target for a while, so a save never overwrites an unseen checkpoint.
/// </remarks>
/// <param name="log">The change log.</param>
/// <param name="time">The worker's clock.</param>
/// <param name="retryPeriod">The delay between two retries of the quarantined items.</param>
public sealed class DeliveryPolicy(ChangeLog log, TimeProvider time, TimeSpan retryPeriod)
{
    /// <summary>A target that refuses more items than this probably refuses everything. The limit also keeps checkpoints small.</summary>
    public const int MaxQuarantined = 100;

    /// <summary>Each confirmation changes a document that all nodes cache. A crash repeats what was sent since the last one.</summary>
    private static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(2);

    private long? _retriedAt;
    private long _savedAt;

    /// <summary>True if it is time to save the checkpoint and confirm the cursor again.</summary>
    public bool IsSaveDue => time.GetElapsedTime(_savedAt) >= SavePeriod;

    /// <summary>Starts the next save period.</summary>
    public void NoteSaved() => _savedAt = time.GetTimestamp();

    /// <summary>Retries the quarantined items on the first call, and then once per retry period.</summary>
    public async ValueTask RetryIfDueAsync(Func<ValueTask> retry)
    {
        ArgumentNullException.ThrowIfNull(retry);
        if (_retriedAt is { } last && time.GetElapsedTime(last) < retryPeriod)
        {
            return;
        }

        try
        {
            await retry();
        }
        finally
        {
            // The period starts when the retry ends, so that slow or failing retries cannot starve new items.
            _retriedAt = time.GetTimestamp();
        }
    }

    /// <summary>Replaces a checkpoint, unless another worker has changed it. Other nodes see it within two seconds.</summary>
    /// <param name="name">The name of the checkpoint's document.</param>
    /// <param name="reencode">Decodes the stored checkpoint and encodes it again, so that releases compare alike.</param>
    /// <param name="before">The checkpoint that this worker last read or saved.</param>
    /// <param name="after">The new checkpoint.</param>
    /// <param name="cancellationToken">The checkpoint may or may not have been saved.</param>
    /// <returns>
    /// False if the stored checkpoint has changed. It may hold quarantined items that this worker does not know, so the worker must read
    /// it again and restart from the confirmed position.
    /// </returns>
    public ValueTask<ObjectResult<bool>> TrySaveAsync(
        string name, Func<Document?, byte[]> reencode, byte[] before, byte[] after, CancellationToken cancellationToken) =>
        log.Documents.UpdateQuietlyAsync(
            name, stored => reencode(stored).AsSpan().SequenceEqual(before) ? after : null, cancellationToken);
}
