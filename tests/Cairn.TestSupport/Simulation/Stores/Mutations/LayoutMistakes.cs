using Cairn.Objects.Layout;

namespace Cairn.TestSupport.Simulation.Stores.Mutations;

/// <summary>Deliberate mistakes in the steps of a layout change, and in how coordinators read a layout.</summary>
internal static class LayoutMistakes
{
    // This coordinator has no mover while the code changes, so the mistake affects only the requests of clients.
    private const int Straggler = 2;

    /// <summary>Some coordinators count a moving position as soon as its old drive responds.</summary>
    public static LayoutProgress HideJointPositions(int coordinator, LayoutProgress progress) =>
        coordinator == 0 ? progress : progress with { Joints = LayoutProgress.None.Joints };

    /// <summary>One coordinator uses only the new quorums as soon as it writes the new code.</summary>
    public static LayoutProgress UseNewQuorumsEarly(int coordinator, LayoutProgress progress) =>
        coordinator == Straggler && progress.CodeChange is { Stage: not CodeChangeStage.Announced }
            ? progress with { CodeChange = null }
            : progress;

    /// <summary>One coordinator uses only the old quorums in the joint stage.</summary>
    public static LayoutProgress KeepOldQuorums(int coordinator, LayoutProgress progress) =>
        coordinator == Straggler && progress.CodeChange is { Stage: CodeChangeStage.Joint } change
            ? progress with { CodeChange = change with { Stage = CodeChangeStage.Encoding } }
            : progress;

    /// <summary>Positions move to drives that were not filled.</summary>
    public static StoreLayout FinishMoves(StoreLayout layout)
    {
        int[] ready =
        [
            .. layout.Progress.Joints.Where(joint => joint.Value.Since <= layout.Progress.Floor)
                .Select(joint => joint.Key),
        ];
        return ready.Length > 0 ? LayoutSteps.Finish(layout, ready) : layout;
    }

    /// <summary>The joint stage counts as done although no record was copied.</summary>
    public static StoreLayout FinishJointStage(StoreLayout layout) =>
        layout.CodeChange is { Stage: CodeChangeStage.Joint, Done.IsEmpty: true }
            ? CodeSteps.MarkDone(layout, Enumerable.Range(0, StoreLayout.PartitionCount))
            : layout;
}
