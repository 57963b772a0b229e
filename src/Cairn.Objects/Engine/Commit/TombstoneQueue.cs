using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>
/// Delays the collection of a tombstone until a drive cannot lose it unnoticed by a snapshot restore.
/// </summary>
/// <remarks>
/// Purpose: a drive that is restored to a time before a delete holds the deleted value as committed. Once the other drives have
/// collected the tombstone, only their memory of the drive's mark keeps that value from coming back.
/// Steps: (1) queue tombstones that all drives have committed; (2) exchange marks, once for all queued tombstones; (3) collect those
/// whose drives all took part, and queue the others again.
/// A tombstone also waits while one of its drives catches up. Collecting it would raise that drive's floor above the
/// writes that it has missed, and each of them would have to be proposed again on every drive.
/// Failure: a tombstone that is dropped from the queue, or lost in a crash, stays on its drives; nothing is lost.
/// Concurrency: any caller; one worker runs while the queue is not empty.
/// </remarks>
internal sealed class TombstoneQueue(StoreEngine engine)
{
    // Several seconds of deletes at the highest rate of a node; about 30 MiB.
    private const int MaxQueued = 200_000;

    // Well below the number of calls that a drive accepts from other nodes at once.
    private const int MaxConcurrent = 256;

    // Stop waiting for a drive that fails this many rounds without going offline.
    private const int MaxRounds = 60;

    // Waiting for a catch-up only saves work, so it ends long before the queue would drop tombstones.
    private const int MaxHeld = MaxQueued / 4;
    private static readonly TimeSpan MaxHoldTime = TimeSpan.FromMinutes(30);

    private readonly Lock _gate = new();
    private List<Tombstone> _queued = [];
    private bool _isRunning;

    /// <summary>Each tombstone waits for at least half a period, so a shorter gap in a log cannot hide a whole delete.</summary>
    public static TimeSpan MinWait { get; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Exchanges marks, and returns the drives that took part. If null, tombstones are collected at once.</summary>
    public Func<Task<HashSet<DriveId>>>? ExchangeMarksAsync { get; set; }

    /// <summary>Returns the time between two exchanges.</summary>
    public Func<TimeSpan> GetPeriod { get; set; } = static () => TimeSpan.Zero;

    /// <summary>Returns whether a drive is about to receive writes that it has missed.</summary>
    public Func<DriveHandle, bool> IsCatchingUp { get; set; } = static _ => false;

    private bool IsClosing => engine.Background.Stopping.IsCancellationRequested;

    /// <summary>Collects a tombstone that every drive of the partition has committed, either at once or soon.</summary>
    public ValueTask AddAsync(Partition partition, RegisterKey key, VersionId slot, Ballot ballot)
    {
        if (ExchangeMarksAsync is null || partition.Width == 1)
        {
            return Forgetting.TryAsync(partition, key, slot, ballot);
        }

        // A store that is closing starts no worker, but waits for its last commits.
        Tombstone tombstone = new(partition, key, slot, ballot, engine.Environment.Time.GetTimestamp(), Rounds: 0);
        if (IsClosing)
        {
            return new ValueTask(CollectAsync([tombstone]));
        }

        Add(tombstone); // (1)
        return ValueTask.CompletedTask;
    }

    private void Add(Tombstone tombstone)
    {
        lock (_gate)
        {
            if (_queued.Count < MaxQueued)
            {
                _queued.Add(tombstone);
            }

            if (_isRunning)
            {
                return;
            }

            _isRunning = true;
        }

        engine.Background.Start(RunAsync);
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        bool isDone = false;
        try
        {
            while (!isDone)
            {
                await PauseAsync(stopping);
                List<Tombstone> taken = Take();
                await PauseAsync(stopping);
                if (taken.Exists(tombstone => engine.Clock.IsAhead(tombstone.Ballot)))
                {
                    // A gap in a log is measured in ballots, and these advance at half speed while they are ahead.
                    await PauseAsync(stopping);
                }

                if (HoldBack(taken) is { Count: > 0 } due)
                {
                    await CollectAsync(due);
                }

                lock (_gate)
                {
                    isDone = _queued.Count == 0;
                    _isRunning = !isDone;
                }
            }
        }
        catch
        {
            Volatile.Write(ref _isRunning, false);
            throw;
        }
    }

    private async Task PauseAsync(CancellationToken stopping)
    {
        try
        {
            await Task.Delay(GetPeriod() / 2, engine.Environment.Time, stopping);
        }
        catch (OperationCanceledException)
        {
            // The store is closing: the queued tombstones get their round now.
        }
    }

    private List<Tombstone> Take()
    {
        lock (_gate)
        {
            List<Tombstone> taken = _queued;
            _queued = [];
            return taken;
        }
    }

    /// <summary>Queues the tombstones again whose drives are catching up, and returns the others.</summary>
    private List<Tombstone> HoldBack(List<Tombstone> tombstones)
    {
        HashSet<DriveHandle> behind = [.. engine.Drives.Where(IsCatchingUp)];
        if (behind.Count == 0 || tombstones.Count > MaxHeld || IsClosing || engine.Layout.IsChanging)
        {
            return tombstones;
        }

        HashSet<Partition> partitions = [.. tombstones.Select(tombstone => tombstone.Partition)];
        partitions.RemoveWhere(partition => !DrivesOf(partition).Any(behind.Contains));
        List<Tombstone> due = [];
        foreach (Tombstone tombstone in tombstones)
        {
            if (partitions.Contains(tombstone.Partition)
                && engine.Environment.Time.GetElapsedTime(tombstone.Queued) < MaxHoldTime)
            {
                Add(tombstone);
            }
            else
            {
                due.Add(tombstone);
            }
        }

        return due;
    }

    private async Task CollectAsync(List<Tombstone> tombstones)
    {
        HashSet<DriveId> witnessed = await ExchangeMarksAsync!(); // (2)
        foreach (Tombstone[] some in tombstones.Chunk(MaxConcurrent))
        {
            await Task.WhenAll(some.Select(tombstone => CollectAsync(tombstone, witnessed)));
        }
    }

    // (3)
    private async Task CollectAsync(Tombstone tombstone, HashSet<DriveId> witnessed)
    {
        // Drives hide committed tombstones from older epochs, and a change of the layout has many. The newest epoch may
        // be used if it has the same drives, because those had committed the tombstone before the exchange began.
        Partition newest = engine.PartitionOf(tombstone.Key);
        bool hasSameDrives = DrivesOf(newest).SequenceEqual(DrivesOf(tombstone.Partition));
        Partition partition = hasSameDrives ? newest : tombstone.Partition;
        if (partition.Drives.All(replica => replica.Members.All(drive => witnessed.Contains(drive.Id))))
        {
            await Forgetting.TryAsync(partition, tombstone.Key, tombstone.Slot, tombstone.Ballot);
        }
        else if (!IsClosing && tombstone.Rounds < MaxRounds && partition.Drives.All(drive => drive.State == DriveState.Online))
        {
            Add(tombstone with { Rounds = tombstone.Rounds + 1 });
        }
    }

    private static IEnumerable<DriveHandle> DrivesOf(Partition partition) =>
        partition.Drives.SelectMany(replica => replica.Members).Select(member => member.Drive);

    private sealed record Tombstone(
        Partition Partition, RegisterKey Key, VersionId Slot, Ballot Ballot, long Queued, int Rounds);
}
