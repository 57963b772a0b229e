using Cairn.Client.Admin;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Objects.Safety;

namespace Cairn.Admin.Status;

/// <summary>The layout and its plans as documents.</summary>
internal static class LayoutReports
{
    /// <summary>Bytes a second: a cautious guess for a hard disk that has to seek between objects.</summary>
    private const double AssumedDrivePace = 50e6;

    /// <summary>Bytes. A smaller move spends its time on agreement, and says little about the pace of copying.</summary>
    private const long LeastTellingMove = 1_000_000_000;

    /// <param name="state">The agreed layout and the progress of the nodes.</param>
    /// <param name="nodes">The states of the nodes and drives, which can explain why a change is waiting.</param>
    public static LayoutReport Of(LayoutState state, IReadOnlyList<NodeStatus> nodes) => new()
    {
        Epoch = state.Layout.Epoch,
        State = !state.Layout.IsChanging ? "at rest" : state.IsStopped ? "stopped" : "moving",
        Waiting = state.Waiting,
        UnderWay = state.UnderWay,
        ToDrop = state.ToDrop,
        Moved = new LayoutMoved(
            state.Moved.Positions, state.Moved.Objects, state.Moved.Bytes, state.Moved.Elapsed.TotalSeconds),
        ObjectsLeft = state.ObjectsLeft,
        RemainingSeconds = state.IsStopped ? null : FindRemainingSeconds(nodes) ?? state.Remaining?.TotalSeconds,
        Voters = state.Voters,
        Code = state.Layout.Standard.ToString(),
        ReducedCode = state.Layout.ReducedRedundancy.ToString(),
        IsCodeFixed = state.IsCodeFixed,
        CodeChange = DescribeCodeChange(state, nodes),
        Reencoded = state.Layout.CodeChange is null
            ? null
            : new LayoutReencoded(state.Recoded.Objects, state.Recoded.Bytes, state.Recoded.Lost),
        Drives =
        [
            .. state.Layout.Drives.Zip(state.Shares, (drive, share) =>
                Describe(drive) with { Holds = share.Holds, WillHold = share.WillHold }),
        ],
        Candidates =
        [
            .. state.Candidates.Select(candidate => new LayoutCandidate(
                candidate.Name, [.. candidate.Drives.Select(drive => drive.ToString())])
            {
                Zone = candidate.Zone.Length == 0 ? null : candidate.Zone,
            }),
        ],
    };

    public static LayoutPlanReport Of(LayoutPlan plan, PlanFacts facts, Func<StoreLayout, bool> isCodeFixed)
    {
        // Only the plan knows the new drives.
        DriveConditions drives = facts.Safety.Drives with { Space = plan.Space ?? new StoreSpace() };
        LayoutPlanReport report = Describe(plan, drives, facts.Paths) with
        {
            Before = SummarizePresent(facts.Safety, isCodeFixed(plan.Present)),
            After = SummarizeTarget(plan.Layout, drives, isCodeFixed(plan.Layout)),
        };
        return report with { Warnings = [.. PlanWarnings.Find(plan, report, facts.Safety, drives)] };
    }

    private static LayoutPlanReport Describe(
        LayoutPlan plan, DriveConditions drives, ILookup<string, string> paths) => new()
    {
        Epoch = plan.Base,
        Moves = plan.Moves.Count,
        MayFail = MoveTolerance.Compute(plan.Layout, drives) switch
        {
            FailureUnit.Zone => "zone",
            FailureUnit.Node => "node",
            FailureUnit.Drive => "drive",
            _ => "nothing",
        },
        Warning = SafetyAdvice.DescribeWeakPoint(plan.Layout),
        ChangesCode = plan.ChangesCode,
        ReencodeBytes = plan.ChangesCode ? plan.Forecast?.ObjectBytes : null,
        NeededBytes = plan.Forecast?.NeededBytes.Sum(),
        Notes = plan.Notes,
        Drives =
        [
            .. plan.Layout.Drives.Select((drive, number) => Describe(drive) with
            {
                Holds = plan.Shares[number].Holds,
                WillHold = plan.Shares[number].WillHold,
                Fair = plan.Shares[number].Fair,
                NeededBytes = plan.Forecast?.NeededBytes[number],
                FreeBytes = FindSpace(plan.Space, drive)?.FreeBytes,
                Path = paths[drive.Id.ToString()].FirstOrDefault() ?? drives.Space.FindPath(drive.Id),
            }),
        ],
        Transfers =
        [
            .. plan.Moves.GroupBy(move => (move.From, move.To))
                .Select(moves => new LayoutTransfer(
                    plan.Layout.Drives[moves.Key.From].Id.ToString(),
                    plan.Layout.Drives[moves.Key.To].Id.ToString(),
                    moves.Count()))
                .OrderByDescending(transfer => transfer.Shards),
        ],
    };

    /// <param name="plan">What moves.</param>
    /// <param name="usedBytes">By the id of a drive.</param>
    /// <param name="last">What the nodes have moved in their last change.</param>
    /// <returns>Null if the size of a drive that gives shards is unknown.</returns>
    public static MoveEstimate? Estimate(LayoutPlanReport plan, IReadOnlyDictionary<string, long?> usedBytes, MoveCounts last)
    {
        Dictionary<string, int> holds = plan.Drives.ToDictionary(drive => drive.Id, drive => drive.Holds);
        Dictionary<string, double> load = [];
        double bytes = 0;
        foreach (LayoutTransfer transfer in plan.Transfers)
        {
            if (usedBytes.GetValueOrDefault(transfer.From) is not { } used)
            {
                return null;
            }

            double size = (double)used * transfer.Shards / Math.Max(holds[transfer.From], transfer.Shards);
            load[transfer.From] = load.GetValueOrDefault(transfer.From) + size;
            load[transfer.To] = load.GetValueOrDefault(transfer.To) + size;
            bytes += size;
        }

        bool isMeasured = last.Bytes >= LeastTellingMove;
        double seconds = isMeasured
            ? bytes * last.Elapsed.TotalSeconds / last.Bytes
            : load.Values.DefaultIfEmpty().Max() / AssumedDrivePace;
        return new MoveEstimate((long)bytes, Math.Ceiling(seconds), isMeasured);
    }

    // Each node that works extrapolates from its own part, and the change ends with the slowest.
    private static double? FindRemainingSeconds(IReadOnlyList<NodeStatus> nodes) =>
        nodes.SelectMany(node => node.Jobs ?? [])
            .Where(job => job.Name == CodeChangeReports.Job)
            .Max(job => job.RemainingSeconds);

    private static CodeChangeStatus? DescribeCodeChange(LayoutState state, IReadOnlyList<NodeStatus> nodes)
    {
        CodeChangeStatus? change = CodeChangeReports.Describe(state.Layout, nodes);
        if (change is { WaitsFor: null } && state.Recoded.WaitsFor is { } obstacle)
        {
            return change with { WaitsFor = $"The work is waiting for {obstacle}." };
        }

        return change;
    }

    private static LayoutSummary SummarizePresent(StoreSafety safety, bool isCodeFixed)
    {
        StoreLayout layout = safety.Layout;
        IReadOnlyList<string> limits = ZoneCapacity.FindPresentLimits(layout, safety.Drives.Space.FindShareBytes);
        return new LayoutSummary
        {
            Code = (layout.CodeChange?.OldStandard ?? layout.Standard).ToString(),
            ReducedCode = (layout.CodeChange?.OldReduced ?? layout.ReducedRedundancy).ToString(),
            IsCodeFixed = isCodeFixed,
            UsableBytes = safety.Drives.Space.ComputePresentUsableBytes(layout),
            Reads = Describe(safety.Reads ?? default),
            Writes = Describe(safety.Writes ?? default),
            Zones = safety.Zones.Count == 0 ? null : ZoneReports.Describe(safety.Zones, limits),
        };
    }

    private static LayoutSummary SummarizeTarget(StoreLayout layout, DriveConditions drives, bool isCodeFixed)
    {
        MarginsOfLayout margins = MarginsOfLayout.ComputeTarget(layout, drives);
        IReadOnlyList<string> limits = ZoneCapacity.FindTargetLimits(layout, drives.Space.FindShareBytes);
        return new LayoutSummary
        {
            Code = layout.Standard.ToString(),
            ReducedCode = layout.ReducedRedundancy.ToString(),
            IsCodeFixed = isCodeFixed,
            UsableBytes = drives.Space.ComputeUsableBytes(layout),
            Reads = Describe(margins.Reads),
            Writes = Describe(margins.Writes),
            Zones = margins.Zones.Count == 0 ? null : ZoneReports.Describe(margins.Zones, limits),
        };
    }

    private static FailureMargin Describe(Margin margin) => new(margin.Drives, margin.Nodes, margin.Zones);

    private static DriveSpace? FindSpace(StoreSpace? space, LayoutDrive drive) =>
        space is not null && space.Drives.TryGetValue(drive.Id, out DriveSpace known) ? known : null;

    private static LayoutDriveReport Describe(LayoutDrive drive) => new()
    {
        Id = drive.Id.ToString(),
        Node = drive.Node,
        Zone = drive.Zone.Length == 0 ? null : drive.Zone,
        Weight = drive.Weight,
        Duty = drive.Duty switch
        {
            LayoutDuty.Active => "active",
            LayoutDuty.Leaving => "leaving",
            _ => "left",
        },
        Holds = 0,
        WillHold = 0,
    };
}
