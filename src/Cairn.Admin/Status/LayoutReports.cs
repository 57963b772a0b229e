using Cairn.Client.Admin;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;

namespace Cairn.Admin.Status;

/// <summary>The layout and its plans as documents.</summary>
internal static class LayoutReports
{
    /// <summary>Bytes a second: half of what a hard disk does, since a move leaves half of the time to clients.</summary>
    private const double AssumedDrivePace = 50e6;

    /// <summary>Bytes. A smaller move spends its time on agreement, and says little about the pace of copying.</summary>
    private const long LeastTellingMove = 1_000_000_000;

    public static LayoutReport Of(LayoutState state) => new()
    {
        Epoch = state.Layout.Epoch,
        State = !state.Layout.IsChanging ? "at rest" : state.IsStopped ? "stopped" : "moving",
        Waiting = state.Waiting,
        UnderWay = state.UnderWay,
        ToDrop = state.ToDrop,
        Moved = new LayoutMoved(
            state.Moved.Positions, state.Moved.Objects, state.Moved.Bytes, state.Moved.Elapsed.TotalSeconds),
        ObjectsLeft = state.ObjectsLeft,
        RemainingSeconds = state.Remaining?.TotalSeconds,
        Voters = state.Voters,
        Drives =
        [
            .. state.Layout.Drives.Zip(state.Shares, (drive, share) =>
                Describe(drive) with { Holds = share.Holds, WillHold = share.WillHold }),
        ],
        Candidates =
        [
            .. state.Candidates.Select(candidate => new LayoutCandidate(
                candidate.Name, [.. candidate.Drives.Select(drive => drive.ToString())])),
        ],
    };

    public static LayoutPlanReport Of(LayoutPlan plan) => new()
    {
        Epoch = plan.Base,
        Moves = plan.Moves.Count,
        MayFail = MoveTolerance.Compute(plan.Layout) switch
        {
            FailureUnit.Zone => "zone",
            FailureUnit.Node => "node",
            FailureUnit.Drive => "drive",
            _ => "nothing",
        },
        Warning = SafetyAdvice.DescribeWeakPoint(plan.Layout),
        Drives =
        [
            .. plan.Layout.Drives.Zip(plan.Shares, (drive, share) => Describe(drive) with
            {
                Holds = share.Holds,
                WillHold = share.WillHold,
                Fair = share.Fair,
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
