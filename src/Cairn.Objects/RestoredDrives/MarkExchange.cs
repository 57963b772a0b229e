using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Local;
using Cairn.Drives.Marks;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Has the drives of a store remember each other's marks, and finds the drives of this node that went back in time.</summary>
/// <remarks>
/// Steps of a round: (1) every node advances the marks of its drives and reports what its drives remember; (2) if a drive was opened or
/// is contradicted, the node collects testimonies and judges its own drives; (3) the nodes have their drives remember the new marks.
/// Invariants: once <see cref="StartAsync"/> was called, a drive that is opened serves nothing until a round has checked it.
/// Concurrency: any caller; rounds may overlap. Failure: a node or drive that does not respond is left out of the round.
/// See: docs/design/restored-drives.md.
/// </remarks>
/// <param name="bays">The drives of this node.</param>
/// <param name="environment">Time and randomness.</param>
/// <param name="logger">Gets a line for each drive that went back in time.</param>
public sealed class MarkExchange(IReadOnlyList<DriveBay> bays, StoreEnvironment environment, ILogger logger)
{
    // Half of the deadline of a call between nodes, so that one hanging drive does not silence the other drives of its node.
    private static readonly TimeSpan DriveTimeout = TimeSpan.FromSeconds(1);

    // A node that is reachable connects within this time. Each start is delayed by it while a node is down.
    private static readonly TimeSpan WitnessTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private Func<string, MarkReport, ValueTask<MarkReport?>>? _askNodeAsync;
    private bool _hasHeardMajority;
    private bool _isRoundDue;
    private IReadOnlyList<DriveMark> _announced = [];

    internal IReadOnlyList<DriveBay> Bays => bays;

    /// <summary>All nodes have responded in one round since a drive of this node was last opened.</summary>
    internal bool HasHeardAll { get; private set; }

    /// <summary>The longest wait for a round. It grows with the cluster, as a round writes to all drives.</summary>
    internal TimeSpan Period { get; private set; } = TimeSpan.FromSeconds(1);

    /// <summary>Takes the drives out of service, and puts back those that pass the check. Call this before the store opens.</summary>
    /// <param name="layout">Names the nodes to ask.</param>
    /// <param name="askNodeAsync">Sends a report to one of them; null if this process has all drives.</param>
    /// <param name="stop">Gives up.</param>
    internal async Task StartAsync(
        StoreLayout layout, Func<string, MarkReport, ValueTask<MarkReport?>>? askNodeAsync, CancellationToken stop)
    {
        _askNodeAsync = askNodeAsync;
        foreach (DriveBay bay in bays)
        {
            bay.RequireTrust();
        }

        await UpdateAsync(layout, () => !HasHeardAll || HasNews, stop);
    }

    /// <summary>Makes the engine collect a tombstone only after the marks cover it, and lets it ask about restored drives.</summary>
    internal void Guard(StoreEngine engine)
    {
        engine.Tombstones.GetPeriod = () => Period;
        engine.Tombstones.ExchangeMarksAsync = async () => (await RunAsync(engine.Layout)).Witnessed;
        RestoreProbe probe = new(engine, this);
        engine.FindOutdatedAsync = probe.FindOutdatedAsync;
        engine.IsRestoringAsync = probe.IsRestoringAsync;
    }

    /// <summary>Checks drives that were opened, and announces new marks. Does nothing on an idle store. One call at a time.</summary>
    internal async Task UpdateAsync(StoreLayout layout, Func<bool> wantsRound, CancellationToken stop)
    {
        LocalDrive[] opened = [.. OpenDrives().Where(drive => drive.Marks is { IsTrusted: false, IsRestored: false })];
        if (opened.Length > 0)
        {
            await CheckAsync(opened, layout, stop);
        }

        bool isWanted = wantsRound();
        if (Interlocked.Exchange(ref _isRoundDue, false) || isWanted)
        {
            MarkRound round = await RunAsync(layout);
            HasHeardAll |= round.Answered.IsSupersetOf(NodesOf(layout));
        }
    }

    /// <summary>A drive of this node has taken writes that no announced mark covers.</summary>
    internal bool HasNews => OpenDrives().Any(drive => drive.Marks.HasNews);

    /// <summary>Returns the drives that took part in the latest round of any node since the last call.</summary>
    internal HashSet<DriveId> TakeAnnounced() =>
        [.. Interlocked.Exchange(ref _announced, []).Select(mark => mark.Drive)];

    /// <summary>Runs one round. It ends within seconds, whatever hangs.</summary>
    internal async Task<MarkRound> RunAsync(StoreLayout layout, bool isHearing = false)
    {
        // (1)
        string[] nodes = NodesOf(layout);
        Period = TimeSpan.FromSeconds(Math.Max(1, nodes.Length / 4));
        MarkReport question = new([], GetRemembered()) { IsExtended = true, WantsHearing = isHearing };
        MarkReport?[] reports = await Task.WhenAll(nodes.Select(node => AskAsync(layout, node, question)));
        if (!isHearing && reports.OfType<MarkReport>().Any(IsDisputed))
        {
            return await RunAsync(layout, isHearing: true);
        }

        MarkRound round = new([], [.. reports.SelectMany(report => report?.Remembered ?? [])], [])
        {
            Hearing = isHearing ? await JudgeAsync(layout, nodes, reports) : null, // (2)
        };
        round.Answered.UnionWith(nodes.Where((_, number) => reports[number] is not null));

        // (3) Marks must not pass between two copies of a store, where they would replace the evidence.
        bool isClone = OpenDrives().Any() && OpenDrives().All(drive => drive.Marks.IsRefused);
        (string Node, MarkReport? Report)[] agreeing =
            [.. nodes.Zip(reports).Where(pair => !isClone && pair.Second is { } report && !IsDisputed(report))];
        MarkReport news = new([.. agreeing.SelectMany(pair => pair.Report!.Current)], []);
        if (news.Current.Count > 0)
        {
            MarkReport?[] receipts = await Task.WhenAll(agreeing.Select(pair => AskAsync(layout, pair.Node, news)));
            round.Witnessed.UnionWith(receipts.SelectMany(receipt => receipt?.Current ?? []).Select(mark => mark.Drive));
            round.Witnessed.IntersectWith(news.Current.Select(mark => mark.Drive));
        }

        return round;
    }

    /// <summary>Does this node's part of a round.</summary>
    /// <returns>Null if no drive is open, because the node then cannot say what its drives remember.</returns>
    internal async Task<MarkReport?> AnswerAsync(MarkReport request)
    {
        LocalDrive[] drives = [.. OpenDrives()];
        if (drives.Length == 0)
        {
            return null;
        }

        if (request.Current.Count > 0) // (3)
        {
            Volatile.Write(ref _announced, request.Current);

            // An unchecked drive may be a clone, which is recognized by the marks that it remembers.
            IEnumerable<LocalDrive> witnesses =
                drives.Where(drive => drive.Marks is { IsTrusted: true } or { IsRestored: true, IsRefused: false });
            IEnumerable<DriveMark> receipts =
                await CollectAsync(witnesses.Select(drive => drive.Marks.RememberAsync(request.Current).AsTask()));

            // Without a receipt, the partitions of an accepted drive keep their tombstones. Its merge would otherwise
            // bring back a value from a former holder after a client has deleted it.
            HashSet<DriveId> accepted = [.. drives.Where(drive => drive.Marks.IsAccepted).Select(drive => drive.Id)];
            return new MarkReport([.. receipts.Where(receipt => !accepted.Contains(receipt.Drive))], []);
        }

        // (2) One node's word decides nothing. This node asks all others in a round of its own.
        bool isContradicted = ContradictsTrusted(request.Remembered);
        if (isContradicted || request.WantsHearing)
        {
            Volatile.Write(ref _isRoundDue, true);
        }

        // (1)
        DriveMark[] remembered = GetRemembered();
        IEnumerable<LocalDrive> trusted = drives.Where(drive => drive.Marks.IsTrusted && !isContradicted);
        return new MarkReport(await CollectAsync(trusted.Select(drive => drive.Marks.AdvanceAsync().AsTask())), remembered)
        {
            IsExtended = request.IsExtended,
            WantsHearing = isContradicted,
            Testimonies = request.WantsHearing ? [.. drives.Select(drive => drive.Marks.Testify())] : [],
        };
    }

    private static string[] NodesOf(StoreLayout layout) =>
        [.. layout.Drives.Where(drive => drive.Duty != LayoutDuty.Left).Select(drive => drive.Node).Distinct()];

    // Waiting for all nodes would keep a store from starting while one node is down.
    private async Task CheckAsync(LocalDrive[] opened, StoreLayout layout, CancellationToken stop)
    {
        string[] nodes = NodesOf(layout);
        long began = environment.Time.GetTimestamp();
        MarkRound round = await RunAsync(layout, isHearing: true);
        while (round.Answered.Count < nodes.Length && environment.Time.GetElapsedTime(began) < WitnessTimeout)
        {
            await Task.Delay(RetryDelay, environment.Time, stop);
            round = await RunAsync(layout, isHearing: true);
        }

        // A node needs a majority to start. A running store can serve reads with half of its nodes.
        int voters = layout.Voters.Count(round.Answered.Contains);
        HasHeardAll = round.Answered.Count == nodes.Length;
        _hasHeardMajority |= HasHeardAll || 2 * voters > layout.Voters.Count;
        if (HasHeardAll || (_hasHeardMajority && 2 * voters >= layout.Voters.Count))
        {
            Task trusting = Task.WhenAll(opened.Select(drive => TrustAsync(drive, round.Remembered)));
            await trusting.EndsWithinAsync(DriveTimeout, environment.Time);
        }
    }

    private async Task TrustAsync(LocalDrive drive, List<DriveMark> remembered)
    {
        await drive.Marks.TrustAsync(environment.Entropy.NextUInt64(), remembered);
        bays.First(bay => bay.Id == drive.Id).Wake();
    }

    private async Task<MarkReport?> AskAsync(StoreLayout layout, string node, MarkReport request)
    {
        DriveId[] own = [.. bays.Select(bay => bay.Id)];
        return _askNodeAsync is null || layout.Drives.Any(drive => drive.Node == node && own.Contains(drive.Id))
            ? await AnswerAsync(request)
            : await _askNodeAsync(node, request);
    }

    private bool IsDisputed(MarkReport report) => report.WantsHearing || ContradictsTrusted(report.Remembered);

    private bool ContradictsTrusted(IReadOnlyList<DriveMark> remembered) =>
        OpenDrives().Any(drive => drive.Marks.IsTrusted && remembered.Any(drive.Marks.Testify().Lacks));

    // A node of an older release reports only what its drives remember together.
    private static IEnumerable<Testimony> GetTestimonies(StoreLayout layout, string node, MarkReport? report) =>
        report is { IsExtended: false }
            ? layout.Drives.Where(drive => drive.Node == node)
                .Select(drive => new Testimony(drive.Id, [], report.Remembered) { Trust = DriveTrust.Trusted })
            : report?.Testimonies ?? [];

    // The node's own drives testify last, so that no witness can know a later mark of them than they do.
    // A drive that the layout has never had is no witness, because it may have joined another copy of the store.
    private async Task<Hearing> JudgeAsync(StoreLayout layout, string[] nodes, MarkReport?[] reports)
    {
        LocalDrive[] drives = [.. OpenDrives()];
        Hearing hearing = new(
            layout.Drives,
            [
                .. drives.Select(drive => drive.Marks.Testify()),
                .. nodes.SelectMany((node, number) => GetTestimonies(layout, node, reports[number]))
                    .Where(testimony => layout.HasHad(testimony.Drive)),
            ]);
        List<Task<DriveResult<DriveMark>>> lifts = [];
        foreach (LocalDrive drive in drives)
        {
            DriveBay bay = bays.First(own => own.Id == drive.Id);
            if (hearing.FindCharge(drive.Id) is { } charge)
            {
                if (drive.Marks.TrySuspect(charge.Witness, charge.Proof, charge.IsRefused))
                {
                    string finding = charge.IsRefused
                        ? "belongs to another copy of this store"
                        : "went back in time, as after a restore from a snapshot";
                    Log.Restored(logger, bay.Name, finding, charge.Witness);
                    bay.Wake();
                }
            }
            else if (drive.Status.Witness is { } witness && hearing.Clears(drive.Id, witness))
            {
                Log.Lifted(logger, bay.Name);
                lifts.Add(drive.Marks.LiftAsync().AsTask());
            }
        }

        await CollectAsync(lifts);
        return hearing;
    }

    private async Task<DriveMark[]> CollectAsync(IEnumerable<Task<DriveResult<DriveMark>>> calls)
    {
        Task<DriveResult<DriveMark>>[] started = [.. calls];
        await Task.WhenAll(started).EndsWithinAsync(DriveTimeout, environment.Time);
        DriveResult<DriveMark>[] results = await Task.WhenAll(started.Where(call => call.IsCompleted));

        // A committer responds on its own loop, which the rest of the round must not hold up.
        await Task.Yield();
        return [.. results.Where(result => result.IsOk).Select(result => result.Value)];
    }

    private DriveMark[] GetRemembered() =>
    [
        .. OpenDrives().Where(drive => !drive.Marks.IsRefused)
            .SelectMany(drive => drive.Marks.Testify().Remembered).Distinct(),
    ];

    private IEnumerable<LocalDrive> OpenDrives() => bays.Select(bay => bay.Drive).OfType<LocalDrive>();
}
