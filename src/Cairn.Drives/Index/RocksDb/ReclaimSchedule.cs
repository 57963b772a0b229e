namespace Cairn.Drives.Index.RocksDb;

/// <summary>Decides when an index looks for space to reclaim.</summary>
/// <remarks>
/// Invariants: a round is due only after the opening, after a change, or while the last round left work. An idle index
/// therefore stops writing.
/// Concurrency: the caller holds the index's write lock.
/// </remarks>
internal sealed class ReclaimSchedule(RocksDbSizes sizes)
{
    // Fewer deleted rows free at most a few megabytes, which matters only if space is short.
    private const int MinDeletes = 32;

    private long _recentBytes;
    private long _deletes;
    private ReclaimPlan? _lastPlan;

    public void NoteWrite(IndexBatch batch, int sizeBytes)
    {
        _recentBytes += sizeBytes;
        for (int i = 0; i < batch.Changes.Count; i++)
        {
            if (batch.Changes[i] is { IsDelete: true, Family: not (IndexFamily.System or IndexFamily.Journal) })
            {
                _deletes++;
            }
        }
    }

    /// <summary>Returns whether a round is due, and if so counts it as begun.</summary>
    /// <param name="plan">The current plan.</param>
    /// <param name="hasWorkLeft">Whether the last round stopped before everything was done.</param>
    public bool TryBeginRound(ReclaimPlan plan, bool hasWorkLeft)
    {
        long recentBytes = _recentBytes;
        _recentBytes = 0;

        // A busy index collects packs in step with its writes.
        if (!plan.IsUrgent && recentBytes >= sizes.BufferBytes)
        {
            return false;
        }

        bool hasChanged = _deletes >= MinDeletes || (plan.IsUrgent && recentBytes > 0);
        if (!hasWorkLeft && !hasChanged && !AllowsMore(plan))
        {
            return false;
        }

        _deletes = 0;
        _lastPlan = plan;
        return true;
    }

    private bool AllowsMore(ReclaimPlan plan) =>
        _lastPlan is not { } last
        || plan.Ratio > last.Ratio
        || (plan.IsUrgent && plan.SpareBytes >= last.SpareBytes + sizes.BufferBytes);
}
