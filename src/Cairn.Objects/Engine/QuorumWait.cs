using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine;

/// <summary>Makes a job wait instead of fail while the store has no read quorum, which is normal while a cluster starts.</summary>
/// <remarks>
/// The node's health already reports the missing quorum. A failed job would raise a second alert, and its backoff would keep that alert
/// up for as long as a minute after the quorum has returned.
/// Concurrency: one step at a time.
/// </remarks>
internal sealed class QuorumWait(StoreEngine engine, Func<CancellationToken, ValueTask<TimeSpan?>> step)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>The text for the job's status, or null if the job is not waiting.</summary>
    public string? Status { get; private set; }

    public async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        // The step runs in any case, because the partitions that it needs may have their quorum.
        bool hadQuorum = QuorumCount.Of(engine, withoutOwn: false).CanRead;
        Status = null;
        try
        {
            return await step(stopping);
        }
        catch (IOException) when (!hadQuorum)
        {
            Status = "waiting for a read quorum";
            return RetryDelay;
        }
    }
}
