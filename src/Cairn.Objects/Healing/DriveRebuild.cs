using System.Text;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Healing;

/// <summary>Fills a drive that took the place of another one.</summary>
/// <remarks>
/// Steps: (1) count what is to come; (2) walk what each other drive holds and heal every value of a partition that the
/// drive belongs to, unless it is there, and rest in between while clients are served; (3) the pass counts when a read
/// quorum of each of these partitions was walked: every chosen value is on at least one of them, whatever single ones have
/// missed. Other nodes may have been unknown yet when the pass began.
/// Restart: nothing is remembered; what is there is passed over after one look.
/// </remarks>
internal sealed class DriveRebuild
{
    // Small values wait for the sync of their batch most of the time: many share one.
    private const int Concurrency = 32;

    private readonly StoreEngine _engine;
    private readonly Job _job;
    private readonly RegisterWalk _walk;
    private readonly Workers<(RegisterHealer Healer, BackgroundPace Pace)> _workers;
    private readonly HashSet<DriveHandle> _damaged = [];

    /// <param name="engine">The store.</param>
    /// <param name="pace">What it leaves to clients.</param>
    /// <param name="job">That it is a part of.</param>
    public DriveRebuild(StoreEngine engine, HealPace pace, Job job)
    {
        _engine = engine;
        _job = job;
        _walk = new RegisterWalk(engine) { Damaged = drive => _damaged.Add(drive) };
        _workers = new Workers<(RegisterHealer, BackgroundPace)>(
            [.. Enumerable.Range(0, Concurrency).Select(_ => Hire(pace))]);
    }

    /// <summary>Whether the voting drives are too few or too damaged, even if all of them respond.</summary>
    /// <remarks>Call this between two passes.</remarks>
    public bool LacksSources(DriveHandle target)
    {
        HashSet<DriveHandle> voting = [.. _engine.Drives.Where(drive => drive.State != DriveState.Recovering)];
        return !HasReadQuorums(target, [.. voting.Except(_damaged)])
            || voting.Count < _engine.Layout.Standard.DataShards;
    }

    /// <summary>One pass over all other drives.</summary>
    /// <returns>Whether everything that the drive should hold is on it now.</returns>
    /// <exception cref="HealInterruptedException">Too few drives answer.</exception>
    public async ValueTask<bool> RunAsync(
        DriveHandle target, HealProgress progress, CancellationToken cancellationToken)
    {
        DriveHandle[] sources =
            [.. _engine.Drives.Where(drive => drive != target && drive.State == DriveState.Online)];
        _damaged.Clear();
        if (sources.Length == 0)
        {
            return false;
        }

        // (1)
        PartitionFilter held = PartitionFilter.Of(_engine.Partitions
            .Where(partition => partition.PositionOf(target) >= 0).Select(partition => partition.Index));
        long registers = 0;
        _ = await WalkAsync(sources[0], held, page =>
        {
            registers += page.Rows.Count;
            return ValueTask.CompletedTask;
        }, cancellationToken);
        progress.Expect(registers * sources.Length);

        // (2)
        Dictionary<DriveHandle, HealInterruptedException> failures = [];
        foreach (DriveHandle source in sources)
        {
            HealInterruptedException? failure = await WalkAsync(
                source, held, page => HealAsync(page, target, progress, cancellationToken), cancellationToken);
            if (failure is not null)
            {
                failures.Add(source, failure);
            }
        }

        // A damaged index may wait for this rebuild before it is recreated, so the rebuild must not wait for it.
        sources = [.. sources.Except(failures.Keys)];
        if (failures.Count > 0
            && !(_damaged.IsSupersetOf(failures.Keys) && HasReadQuorums(target, [.. sources.Except(_damaged)])))
        {
            throw failures.Values.Last();
        }

        // (3)
        return !progress.HasFailures
            && await BucketGateCopy.TryBringAsync(sources, target)
            && await ChangeNoteCopy.TryBringAsync(_engine, sources, target, cancellationToken)
            && HasReadQuorums(target, [.. sources]);
    }

    private bool HasReadQuorums(DriveHandle target, HashSet<DriveHandle> sources) =>
        _engine.Partitions.All(partition => partition.PositionOf(target) < 0
            || partition.Quorums.CanRead(partition.Find(replica => sources.Contains(replica.Members[0].Drive))));

    /// <returns>Why the walk is not complete; null: it is. The other drives are worth a walk in any case.</returns>
    private async ValueTask<HealInterruptedException?> WalkAsync(
        DriveHandle source, PartitionFilter held, Func<WalkPage, ValueTask> work, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (WalkPage page in _walk.ReadAsync(source, held, cancellationToken))
            {
                await work(page);
            }

            return null;
        }
        catch (HealInterruptedException interruption)
        {
            return interruption;
        }
    }

    private (RegisterHealer Healer, BackgroundPace Pace) Hire(HealPace pace)
    {
        BackgroundPace rests = new(_engine, () => pace.BesideClients / _workers.Busy);
        return (new RegisterHealer(_engine, rests), rests);
    }

    private ValueTask HealAsync(
        WalkPage page, DriveHandle target, HealProgress progress, CancellationToken cancellationToken) =>
        _workers.RunAsync(page.Rows.Count, async (worker, row) =>
        {
            worker.Pace.Begin();
            await TryHealAsync(worker.Healer, page, page.Rows[row], target, progress, cancellationToken);
            await worker.Pace.RestAsync(cancellationToken);
        });

    private async ValueTask TryHealAsync(
        RegisterHealer healer,
        WalkPage page,
        ListRow row,
        DriveHandle target,
        HealProgress progress,
        CancellationToken cancellationToken)
    {
        RegisterKey key = RegisterKey.Of(page.Space, page.Bucket, row.Name.Span);
        Partition partition = _engine.PartitionOf(key);
        int position = partition.PositionOf(target);
        progress.See();
        if (position < 0)
        {
            return;
        }

        DriveReplica replica = partition.MemberAt(position, target);
        bool isTried = await _job.TryAsync(
            key,
            async () =>
            {
                await foreach (HealOutcome outcome in healer.HealRowAsync(key, row, replica, cancellationToken))
                {
                    Count(outcome);
                }
            },
            cancellationToken);
        if (!isTried)
        {
            // The drive cannot count: nobody knows what it lacks of this one.
            Count(new HealOutcome(HealVerdict.Unavailable));
        }

        void Count(HealOutcome outcome)
        {
            progress.Count(key, outcome);
            if (!outcome.IsWhole)
            {
                progress.Unhealed = $"{page.BucketName}/{Encoding.UTF8.GetString(row.Name.Span)}";
            }
        }
    }
}
