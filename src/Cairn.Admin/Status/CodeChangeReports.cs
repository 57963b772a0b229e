using Cairn.Client.Admin;
using Cairn.Objects.Layout;

namespace Cairn.Admin.Status;

/// <summary>Describes a change of the erasure code for the status, the readiness check and the verdict.</summary>
internal static class CodeChangeReports
{
    /// <summary>The names of the stages, in their order.</summary>
    public static readonly string[] Stages = ["announced", "encoding", "joint"];

    /// <summary>The background job that does the work of a change.</summary>
    public const string Job = "move";

    /// <param name="layout">The layout.</param>
    /// <param name="nodes">The nodes with their drives and jobs.</param>
    /// <param name="obstacle">The value of RecodeCounts.WaitsFor, as far as it is known.</param>
    /// <returns>Null if the code is not changing.</returns>
    public static CodeChangeStatus? Describe(
        StoreLayout layout, IReadOnlyList<NodeStatus> nodes, string? obstacle = null)
    {
        if (layout.CodeChange is not { } change)
        {
            return null;
        }

        return new CodeChangeStatus
        {
            OldWidth = change.OldStandard.Total,
            OldStandardParity = change.OldStandard.ParityShards,
            OldReducedParity = change.OldReduced.ParityShards,
            WeakestStandardParity = MarginNeeds.GetWeakestCode(layout, StorageClasses.Standard).ParityShards,
            WeakestReducedParity = MarginNeeds.GetWeakestCode(layout, StorageClasses.ReducedRedundancy).ParityShards,
            Stage = Stages[change.Stage - CodeChangeStage.Announced],
            PartitionsDone = change.Done.Count,
            Partitions = StoreLayout.PartitionCount,
            IsPaused = layout.IsStopped,
            WaitsFor = nodes.SelectMany(node => FindObstacles(node, layout)).FirstOrDefault()
                ?? (obstacle is null ? null : $"The work is waiting for {obstacle.TrimEnd('.')}."),
        };
    }

    /// <summary>Returns the fewest parity shards that an object of the class STANDARD may have.</summary>
    public static int GetStandardParity(LayoutStatus layout) =>
        layout.CodeChange?.WeakestStandardParity ?? layout.StandardParity;

    /// <summary>Returns the fewest parity shards that an object of the class REDUCED_REDUNDANCY may have.</summary>
    public static int GetReducedParity(LayoutStatus layout) =>
        layout.CodeChange?.WeakestReducedParity ?? layout.ReducedParity;

    /// <summary>Returns the usable share of the raw space. During a change, it is that of the costlier code.</summary>
    public static double GetDataShare(LayoutStatus layout)
    {
        double share = (double)(layout.Width - layout.StandardParity) / layout.Width;
        return layout.CodeChange is { } change
            ? Math.Min(share, (double)(change.OldWidth - change.OldStandardParity) / change.OldWidth)
            : share;
    }

    /// <summary>Says how far the change of a layout's code has come. It names no node, so anyone may read it.</summary>
    public static string Summarize(StoreLayout layout, CodeChange change)
    {
        string codes = change.OldStandard == layout.Standard
            ? $"of REDUCED_REDUNDANCY from {change.OldReduced} to {layout.ReducedRedundancy}"
            : $"from {change.OldStandard} to {layout.Standard}";
        string done = $"{change.Done.Count} of {StoreLayout.PartitionCount} partitions";
        string progress = change.Stage switch
        {
            CodeChangeStage.Announced => $"{layout.PositionsLeft} partition shards have yet to be moved",
            CodeChangeStage.Encoding => $"{done} have been re-encoded",
            _ => $"the records of {done} have been copied",
        };
        return $"The change of the erasure code {codes} is {(layout.IsStopped ? "paused" : "in progress")}. "
            + $"In stage {(int)change.Stage} of {Stages.Length}, {progress}.";
    }

    /// <summary>Returns the verdict's advice about the change, or nothing if the code is not changing.</summary>
    public static IEnumerable<Advice> FindAdvice(VerdictFacts facts)
    {
        StoreLayout layout = facts.Safety.Layout;
        if (layout.CodeChange is not { } change)
        {
            return [];
        }

        string? obstacle = facts.Nodes.Given.OrderBy(given => given.Node, StringComparer.Ordinal)
            .Select(given => given.Answer.CodeChangeWaitsFor)
            .FirstOrDefault(known => known is not null);
        (string code, string remedy) = (layout.IsStopped, obstacle) switch
        {
            (true, _) => ("codeChangePaused", "Continue it with 'cairn admin layout resume'."),
            (_, not null) => ("codeChangeStuck", $"It cannot finish at present. {obstacle}"),
            _ => ("codeChanging", "The margins are those of the weaker code until it ends."),
        };
        return [new Advice(code, "Erasure code", $"{Summarize(layout, change)} {remedy}", ClusterAdvice.Warn)];
    }

    private static IEnumerable<string> FindObstacles(NodeStatus node, StoreLayout layout)
    {
        // A drive that has been drained is no longer needed, whatever its state.
        IEnumerable<DriveStatus> needed = node.Drives.Where(drive => layout.Drives.Any(known =>
            known.Id.ToString() == drive.Id
                && (known.Duty == LayoutDuty.Active || layout.CountPartitions(known.Id) > 0)));
        foreach (DriveStatus drive in needed)
        {
            string name = $"Drive {drive.Path ?? drive.Id} of {node.Name}";
            if (drive.IsFull)
            {
                yield return $"{name} is full. Delete objects, or enlarge the drive.";
            }
            else if (drive.State == "recovering")
            {
                yield return $"{name} is being rebuilt. The change continues afterward.";
            }
            else if (drive.State != "online" || ClusterAdvice.IsAway(node))
            {
                yield return $"{name} is not responding. Bring it back, or replace it.";
            }
        }

        foreach (JobReport job in node.Jobs?.Where(job => job is { Name: Job, State: "failing" }) ?? [])
        {
            yield return $"The work on {node.Name} is failing and will be retried: {job.Error}";
        }
    }
}
