using System.Text;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Checks;

/// <summary>Looks for everything that clients see on each drive of this node, and replaces what is missing or damaged.</summary>
/// <remarks>
/// Purpose: an operator wants to know now, and not when the next scrub or read comes by. Each node looks at its own drives,
/// so that data is read where it is.
/// Steps: (1) list what there is to check, and count it on the drives; (2) page by page, ask a quorum what there is; (3) look
/// for it on each drive; (4) a little later look again for what was not there, since it may just have been written, and
/// have it repaired; (5) compare the contents of this node's share of the objects (ContentCheck).
/// Not checked: removals that a drive has missed. They are in the journals of the others.
/// Values that a change of the erasure code has yet to copy to a drive are not missing (DuePositions).
/// Failure: with too few drives it waits and goes on with the page. A restart of the node ends the check.
/// Concurrency: one check at a time; anyone may ask how it stands.
/// </remarks>
internal sealed class StoreCheck
{
    // Each comparison holds a step of all shards in memory.
    private const int WorkersPerComparison = 8;

    // Longer than a commit is on its way.
    private static readonly TimeSpan SecondLook = TimeSpan.FromSeconds(2);

    private readonly StoreEngine _engine;
    private readonly BucketWalk _buckets;
    private readonly VersionRepair _repair;
    private readonly ContentCheck _contents;
    private readonly Job _job;
    private readonly Lock _gate = new();
    private CheckReport? _report;
    private CheckCounts _counts = new();
    private Queue<CheckRange>? _ranges;
    private ReadOnlyMemory<byte> _from;
    private Ballot? _olderThan;
    private long _began;

    /// <param name="engine">The store.</param>
    /// <param name="contents">Compares the contents of versions.</param>
    public StoreCheck(StoreEngine engine, ContentCheck contents)
    {
        _engine = engine;
        _buckets = new BucketWalk(engine);
        _repair = new VersionRepair(engine, new RegisterHealer(engine));
        _contents = contents;
        _job = engine.Jobs.Add("check");
        _job.Measure = () => GetReport() is { IsRunning: true } report
            ? new JobProgress(report.Progress, RemainingOf(report))
            : default;
    }

    /// <summary>Begins a check, unless one goes on.</summary>
    /// <returns>The check that goes on now.</returns>
    public CheckReport Start(CheckRequest request)
    {
        lock (_gate)
        {
            if (_report is { IsRunning: true })
            {
                return _counts.Fill(_report);
            }

            _report = new CheckReport { Request = request, Started = _engine.Environment.Time.GetUtcNow(), IsRunning = true };
            _counts = new CheckCounts();
            _ranges = null;
            _from = default;
            _olderThan = null;
            _began = _engine.Environment.Time.GetTimestamp();
        }

        _engine.Background.Start(stopping => _job.RunAsync(StepAsync, stopping));
        return GetReport()!;
    }

    /// <summary>The check that goes on, or the last one; null when there was none since the start.</summary>
    public CheckReport? GetReport()
    {
        lock (_gate)
        {
            return _report is null ? null : _counts.Fill(_report.IsRunning
                ? _report with { Elapsed = _engine.Environment.Time.GetElapsedTime(_began) }
                : _report);
        }
    }

    private static TimeSpan? RemainingOf(CheckReport report) =>
        report.Progress is > 0 and { } progress ? report.Elapsed * ((1 - progress) / progress) : null;

    private async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        CheckRequest request = _report!.Request;
        _ranges ??= await PlanAsync(request, stopping); // (1)
        if (!_ranges.TryPeek(out CheckRange range))
        {
            lock (_gate)
            {
                _report = _report with { IsRunning = false, Elapsed = _engine.Environment.Time.GetElapsedTime(_began) };
            }

            return null;
        }

        ObjectResult<RegisterPage> page = await _engine.Quorum.ListAsync( // (2)
            new ListRequest
            {
                Space = range.Space,
                Bucket = range.Bucket,
                Prefix = range.Prefix,
                From = _from,
                AllVersions = true,
                OlderThan = _olderThan,
                ShowsUndecided = true,
                Limit = ListLimits.WalkEntries,
            },
            stopping);
        if (!page.IsOk)
        {
            throw new IOException("Cannot list the records to check: too few drives are responding.");
        }

        await CheckAsync(range, page.Value.Rows, request.Verifies, stopping);
        if (range.Space == RegisterSpace.Objects && request.Contents is { } share)
        {
            await CompareAsync(range, page.Value.Rows, share, stopping); // (5)
        }

        GoOnBehind(page.Value);
        return TimeSpan.Zero;
    }

    private void GoOnBehind(RegisterPage page)
    {
        RegisterRow? last = page.Rows.Count > 0 ? page.Rows[^1] : null;
        if (last is { IsCut: true, Values.Count: > 0 })
        {
            (_from, _olderThan) = (last.Name, last.Values[^1].Birth);
            return;
        }

        _olderThan = null;
        _from = last is null ? default : RegisterNames.After(last.Name.Span);
        if (page.IsEnd || last is null)
        {
            _ranges!.Dequeue();
            _from = default;
        }
    }

    private async ValueTask<Queue<CheckRange>> PlanAsync(CheckRequest request, CancellationToken stopping)
    {
        IReadOnlyList<BucketEntry> buckets = await _buckets.TryListAsync(stopping)
            ?? throw new IOException("Cannot list the buckets: too few drives are responding.");
        Queue<CheckRange> ranges = [];
        foreach (RegisterSpaceModel space in request.Bucket is null ? RegisterSpaces.WithoutBucket : [])
        {
            ranges.Enqueue(new CheckRange(space.Space, default, default));
        }

        byte[] prefix = Encoding.UTF8.GetBytes(request.Prefix);
        foreach (BucketEntry bucket in buckets.Where(bucket => request.Bucket is null || request.Bucket == bucket.Name))
        {
            bool isKnown = await _job.TryAsync(
                RegisterNames.OfBucket(bucket.Name),
                () =>
                {
                    BucketId id = bucket.Id ?? throw bucket.Problem!;
                    foreach (RegisterSpaceModel space in RegisterSpaces.OfBuckets)
                    {
                        ranges.Enqueue(new CheckRange(space.Space, id, prefix));
                    }

                    return ValueTask.CompletedTask;
                },
                stopping);
            if (!isKnown)
            {
                _counts.CountUnrepaired($"bucket {bucket.Name}");
            }
        }

        DamagedRanges damaged = new(_engine);
        HashSet<string> lost = [.. request.Bucket is null ? await damaged.DescribeAsync() : []];
        foreach (CheckRange range in ranges)
        {
            lost.UnionWith(await damaged.DescribeAsync(RegisterKey.Of(range.Space, range.Bucket, range.Prefix.Span)));
        }

        lost.ToList().ForEach(_counts.CountUnrepaired);
        foreach (DriveHandle drive in GetOwnDrives())
        {
            foreach (CheckRange range in ranges)
            {
                await CountAsync(drive, range, stopping);
            }
        }

        return ranges;
    }

    // An estimate: what is written or removed meanwhile does not matter.
    private async ValueTask CountAsync(DriveHandle drive, CheckRange range, CancellationToken stopping)
    {
        ReadOnlyMemory<byte> from = default;
        while (true)
        {
            stopping.ThrowIfCancellationRequested();
            DriveResult<ListReply> reply = await drive.ListAsync(
                new ListRequest
                {
                    Space = range.Space,
                    Bucket = range.Bucket,
                    Prefix = range.Prefix,
                    From = from,
                    AllVersions = true,
                    Limit = ListLimits.WalkEntries,
                },
                _engine.EveryEpoch);
            if (!reply.IsOk || reply.Value.Rows.Count == 0)
            {
                return;
            }

            _counts.Expect(reply.Value.Rows.Sum(row => row.Entries.Count(entry => !entry.IsRemoved)));
            if (reply.Value.IsEnd)
            {
                return;
            }

            from = RegisterNames.After(reply.Value.Rows[^1].Name.Span);
        }
    }

    private DriveHandle[] GetOwnDrives()
    {
        StoreLayout layout = _engine.Layout;
        return
        [
            .. _engine.Drives.Where(drive => layout.Drives[drive.Index].Duty != LayoutDuty.Left && drive.IsOwn),
        ];
    }

    private async ValueTask CheckAsync(
        CheckRange range, IReadOnlyList<RegisterRow> rows, bool verifies, CancellationToken stopping)
    {
        HashSet<DriveHandle> drives = [.. GetOwnDrives()];
        CheckItem[] items =
        [
            .. from row in rows
               let key = RegisterKey.Of(range.Space, range.Bucket, row.Name.Span)
               let partition = _engine.PartitionOf(key)
               from value in row.Values
               let due = DuePositions.Find(_engine, partition, key, value)
               from position in Enumerable.Range(0, partition.Width)
               from member in partition.Drives[position].Members
               where drives.Contains(member.Drive)
               select new CheckItem(key, value, member, due.Contains(position)),
        ];
        bool[] isWell = new bool[items.Length];
        await _engine.Pace.RunAsync( // (3)
            BackgroundKind.Routine,
            items.Length,
            async number => await _job.TryAsync(
                items[number].Key,
                async () => isWell[number] = await LookAsync(items[number], verifies, stopping),
                stopping),
            stopping);

        CheckItem[] suspects = [.. items.Where((_, number) => !isWell[number])];
        if (suspects.Length > 0) // (4)
        {
            await Task.Delay(SecondLook, _engine.Environment.Time, stopping);
        }

        foreach (CheckItem suspect in suspects.DistinctBy(item => (item.Key, item.Value.Slot)))
        {
            bool isRepaired = false;
            await _job.TryAsync(
                suspect.Key, async () => isRepaired = await TryRepairAsync(suspect, stopping), stopping);
            if (!isRepaired)
            {
                _counts.CountUnrepaired(await _engine.Jobs.DescribeAsync(suspect.Key));
            }
        }
    }

    private async ValueTask CompareAsync(CheckRange range, IReadOnlyList<RegisterRow> rows, ContentShare share, CancellationToken stopping)
    {
        (RegisterKey Key, RegisterValue Value)[] versions =
        [
            .. from row in rows
               let key = RegisterKey.Of(range.Space, range.Bucket, row.Name.Span)
               where _engine.PartitionOf(key).Index % share.Count == share.Index
               from value in row.Values
               select (key, value),
        ];
        WorkPace pace = _engine.Pace;
        await pace.RunAsync(
            () => pace.GetShare(BackgroundKind.Routine),
            pace.CountWorkers(pace.CountOwnDrives()) / WorkersPerComparison,
            versions.Length,
            CompareVersionAsync,
            stopping);

        async ValueTask CompareVersionAsync(int number)
        {
            (RegisterKey key, RegisterValue value) = versions[number];
            if (!await _job.TryAsync(key, () => _contents.RunAsync(key, value, _counts, stopping), stopping))
            {
                _counts.CountContent(ContentVerdict.Unreadable);
            }
        }
    }

    /// <returns>False when it is not there, or not as it should be.</returns>
    private async ValueTask<bool> LookAsync(CheckItem item, bool verifies, CancellationToken stopping)
    {
        if (item.Drive.State is not (DriveState.Online or DriveState.Recovering))
        {
            _counts.NoteAbsent(item.Drive.Id.ToString());
            return true;
        }

        if (!item.IsDue && !await DuePositions.HasRecordAsync(item.Drive, item.Key, item.Value.Slot))
        {
            return true;
        }

        if (!_engine.Records.CanParse(item.Key.Space, item.Value))
        {
            _engine.Losses.Suspect(item.Key, item.Value.Slot);
            return false;
        }

        long bytes = 0;
        bool isWell = await RegisterHealer.HoldsAsync(item.Drive, item.Key, item.Value.Slot, item.Value.Ballot);
        foreach (DataId data in isWell && verifies ? item.Value.Data : [])
        {
            DriveResult<long> read = await RegisterHealer.ReadBackAsync(item.Drive, data, _engine.Pace, stopping);
            isWell &= read.IsOk;
            bytes += read.IsOk ? read.Value : 0;
        }

        _counts.CountLook(bytes);
        return isWell;
    }

    // It looks at all drives again, and leaves those alone that are well by now.
    private async ValueTask<bool> TryRepairAsync(CheckItem item, CancellationToken stopping)
    {
        (int repaired, bool isWhole) = await _repair.RunAsync(new RepairTicket(item.Key, item.Value.Slot), stopping);
        _counts.CountRepaired(repaired);
        return isWhole && _engine.Records.CanParse(item.Key.Space, item.Value);
    }

    /// <summary>
    /// One version on one drive. If the version is not due there, it is checked only if the drive has it.
    /// </summary>
    private readonly record struct CheckItem(RegisterKey Key, RegisterValue Value, DriveReplica Drive, bool IsDue);
}
