using Cairn.Client.Admin;

namespace Cairn.Operator.Stores;

/// <summary>A change of the erasure code, as a Store's status shows it.</summary>
/// <param name="From">The old code.</param>
/// <param name="To">The new code.</param>
/// <param name="Stage">The stage: announced, encoding or joint.</param>
/// <param name="Percent">How much of this stage is done.</param>
/// <param name="Paused">Whether an administrator has paused the change.</param>
internal sealed record CodeProgress(string From, string To, string Stage, int Percent, bool Paused)
{
    /// <returns>Null if the code is not changing.</returns>
    public static CodeProgress? Find(LayoutStatus layout) => layout.CodeChange is not { } change
        ? null
        : new(
            $"{change.OldWidth - change.OldStandardParity}+{change.OldStandardParity}",
            $"{layout.Width - layout.StandardParity}+{layout.StandardParity}",
            change.Stage,
            100 * change.PartitionsDone / change.Partitions,
            change.IsPaused);
}
