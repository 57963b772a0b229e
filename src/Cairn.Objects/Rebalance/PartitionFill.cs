using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Rebalance;

/// <summary>Brings drives to which positions are on their way everything that these should hold.</summary>
/// <remarks>
/// Steps: (1) walk what each drive of the partitions holds, and heal every value, unless it is there; (2) the buckets that
/// are closed on the drive that leaves are closed there too, and what that one has noted for the change log is noted there;
/// (3) a position is filled when nothing of its partition failed, and the drive that leaves it was walked, or a read quorum of the
/// others: then no value that counts can have been overlooked.
/// Run this only when older epochs are shut out; otherwise it would miss what they still write.
/// The drives that leave are walked first. That is nearly all of the work, so it measures the progress.
/// Restart: the layout records each finished batch. Within a batch, a value that has arrived is not copied again.
/// </remarks>
internal sealed class PartitionFill(StoreEngine engine, MoveProgress progress, ChangeForecast forecast)
{
    /// <summary>A batch is not complete until the layout says so.</summary>
    private const double MaxPart = 0.99;

    private readonly RegisterHealer _healer = new(engine);
    private readonly RegisterWalk _walk = new(engine);

    /// <param name="joint">Partitions with a position on its way.</param>
    /// <param name="cancellationToken">Nothing is filled for sure.</param>
    /// <returns>Those whose position is filled.</returns>
    public async ValueTask<IReadOnlyList<Partition>> RunAsync(
        IReadOnlyList<Partition> joint, CancellationToken cancellationToken)
    {
        using BackgroundScope scope = engine.Pace.Begin(BackgroundKind.Repair);
        Batch batch = new(joint);
        ILookup<DriveHandle, Partition> leaving = joint.ToLookup(LeavingOf);
        _ = await WalkAsync(leaving, batch.CountAsync, cancellationToken);

        // (1)
        HashSet<DriveHandle> left = await WalkAsync(
            leaving, rows => FillAsync(batch, rows, left: null, cancellationToken), cancellationToken);
        ILookup<DriveHandle, Partition> staying = (
            from partition in joint
            from replica in partition.Drives
            where !replica.IsJoint
            select (replica.Members[0].Drive, partition)).ToLookup(pair => pair.Drive, pair => pair.partition);
        HashSet<DriveHandle> stayed = await WalkAsync(
            staying, rows => FillAsync(batch, rows, left, cancellationToken), cancellationToken);

        await CopyGatesAndNotesAsync(joint, batch.Failed, cancellationToken); // (2)
        return // (3)
        [
            .. joint.Where(partition => !batch.Failed.Contains(partition.Index)
                && (left.Contains(LeavingOf(partition)) || IsReadQuorumOfOthers(partition, stayed))),
        ];
    }

    /// <summary>The drive to which a position of the partition is on its way.</summary>
    public static DriveHandle ArrivingOf(Partition partition) =>
        partition.Drives.First(replica => replica.IsJoint).Members[1].Drive;

    private static DriveHandle LeavingOf(Partition partition) =>
        partition.Drives.First(replica => replica.IsJoint).Members[0].Drive;

    private static bool IsReadQuorumOfOthers(Partition partition, IReadOnlyCollection<DriveHandle> drives) =>
        partition.Quorums.CanRead(partition.Find(replica => !replica.IsJoint && drives.Contains(replica.Members[0].Drive)));

    // A bucket was closed on a write quorum of each partition, perhaps with a drive that now leaves, and stays closed for
    // ever once it is removed. Where that drive does not tell, a read quorum of the others has met every such order.
    private async ValueTask CopyGatesAndNotesAsync(
        IReadOnlyList<Partition> joint, HashSet<int> failed, CancellationToken cancellationToken)
    {
        foreach (IGrouping<(DriveHandle Leaving, DriveHandle Arriving), Partition> move in joint.GroupBy(
            partition => (LeavingOf(partition), ArrivingOf(partition))))
        {
            DriveHandle[] others = [.. move.SelectMany(partition => partition.Drives)
                .Where(replica => !replica.IsJoint)
                .Select(replica => replica.Members[0].Drive)
                .Where(drive => drive.State == DriveState.Online)
                .Distinct()];
            bool isCopied = (move.Key.Leaving.State == DriveState.Online
                    && await TryBringAsync([move.Key.Leaving], move.Key.Arriving, cancellationToken))
                || (move.All(partition => IsReadQuorumOfOthers(partition, others))
                    && await TryBringAsync(others, move.Key.Arriving, cancellationToken));
            if (!isCopied)
            {
                failed.UnionWith(move.Select(partition => partition.Index));
            }
        }
    }

    private async ValueTask<bool> TryBringAsync(
        IReadOnlyList<DriveHandle> sources, DriveHandle target, CancellationToken cancellationToken) =>
        await BucketGateCopy.TryBringAsync(sources, target)
        && await ChangeNoteCopy.TryBringAsync(engine, sources, target, cancellationToken);

    /// <returns>The drives that were walked to their end.</returns>
    private async ValueTask<HashSet<DriveHandle>> WalkAsync(
        ILookup<DriveHandle, Partition> sources, Func<MovedRow[], ValueTask> work, CancellationToken cancellationToken)
    {
        HashSet<DriveHandle> walked = [];
        foreach (IGrouping<DriveHandle, Partition> source in
            sources.Where(source => source.Key.State == DriveState.Online).OrderBy(source => source.Key.Index))
        {
            Dictionary<int, Partition> held = source.ToDictionary(partition => partition.Index);
            PartitionFilter filter = PartitionFilter.Of(held.Keys);
            try
            {
                await foreach (WalkPage page in _walk.ReadAsync(source.Key, filter, cancellationToken))
                {
                    await work(
                    [
                        .. from row in page.Rows
                           let key = RegisterKey.Of(page.Space, page.Bucket, row.Name.Span)
                           let index = StoreLayout.PartitionOf(key)
                           where held.ContainsKey(index)
                           select new MovedRow(key, row, held[index]),
                    ]);
                }

                walked.Add(source.Key);
            }
            catch (HealInterruptedException)
            {
                // The drive went away in the middle; the others may suffice.
                continue;
            }
        }

        return walked;
    }

    /// <param name="batch">Receives the failures and the progress.</param>
    /// <param name="rows">A page of one drive.</param>
    /// <param name="left">The leaving drives that were walked, or null if the page is from such a drive.</param>
    /// <param name="cancellationToken">Ends the work.</param>
    private async ValueTask FillAsync(
        Batch batch, MovedRow[] rows, HashSet<DriveHandle>? left, CancellationToken cancellationToken)
    {
        bool[] isWhole = new bool[rows.Length];
        await engine.Pace.RunAsync(BackgroundKind.Repair, rows.Length, FillRowAsync, cancellationToken, batch.Targets);
        batch.Failed.UnionWith(rows.Where((_, index) => !isWhole[index]).Select(row => row.Partition.Index));

        async ValueTask FillRowAsync(int index)
        {
            cancellationToken.ThrowIfCancellationRequested();
            (RegisterKey key, ListRow row, Partition partition) = rows[index];
            DriveHandle target = ArrivingOf(partition);
            DriveReplica replica = partition.MemberAt(partition.PositionOf(target), target);
            isWhole[index] = true;

            // The copies of all that the leaving drive will drop have been opened. To open them again for each
            // other drive would cost as many seeks as the move itself.
            if (left is not null && left.Contains(LeavingOf(partition)) && await HasRecordsAsync(replica, key, row))
            {
                return;
            }

            bool wasThere = true;
            await foreach (HealOutcome outcome in _healer.HealRowAsync(key, row, replica, cancellationToken))
            {
                progress.Count(outcome);
                isWhole[index] &= outcome.IsWhole;
                wasThere = false;
            }

            if (left is null && batch.Rows > 0)
            {
                forecast.NoteFilled(Math.Min(MaxPart, (double)batch.See() / batch.Rows), wasThere);
            }
        }
    }

    private static async ValueTask<bool> HasRecordsAsync(DriveReplica target, RegisterKey key, ListRow row)
    {
        foreach (RegisterEntry entry in row.Entries)
        {
            if (!entry.IsCommitted
                || await RegisterHealer.FindCommittedAsync(target, key, entry.Slot, entry.Ballot) is null)
            {
                return false;
            }
        }

        return true;
    }

    private readonly record struct MovedRow(RegisterKey Key, ListRow Row, Partition Partition);

    private sealed class Batch(IReadOnlyList<Partition> joint)
    {
        private long _seen;

        public int Targets { get; } = joint.Select(ArrivingOf).Distinct().Count();

        public HashSet<int> Failed { get; } = [];

        /// <summary>The number of rows on the drives that leave.</summary>
        public long Rows { get; private set; }

        public ValueTask CountAsync(MovedRow[] rows)
        {
            Rows += rows.Length;
            return ValueTask.CompletedTask;
        }

        public long See() => Interlocked.Increment(ref _seen);
    }
}
