using Cairn.Objects.Engine;

namespace Cairn.Objects.Passes;

/// <summary>Keeps this node out of a pass while its clock is wrong.</summary>
/// <remarks>
/// What a node writes bears the time of its clock. Nobody can write over what comes from far in the future, and the drives remember
/// such times: a share of a pass is too much to write before somebody has set the clock right.
/// Concurrency: any caller.
/// </remarks>
/// <param name="engine">Knows whether there are other nodes.</param>
/// <param name="deviation">
/// How far the clock is from the median of all nodes; it returns null before that was measured. Null: nobody compares clocks.
/// </param>
internal sealed class ClockGuard(StoreEngine engine, Func<TimeSpan?>? deviation)
{
    private static readonly TimeSpan MostDeviation = TimeSpan.FromMinutes(5);

    /// <summary>Many times what the nodes need to compare their clocks. Before that, none at all may mean that nobody has looked.</summary>
    private static readonly TimeSpan FirstLook = TimeSpan.FromMinutes(1);

    private readonly long _begun = engine.Environment.Time.GetTimestamp();

    /// <summary>What this node waits for, as operators are told; null: its clock is right, or the only one.</summary>
    public string? FindProblem()
    {
        if (deviation is null || engine.Drives.All(drive => drive.IsOwn))
        {
            return null;
        }

        TimeSpan? measured = deviation();
        return measured is null || (measured == TimeSpan.Zero && engine.Environment.Time.GetElapsedTime(_begun) < FirstLook)
            ? "waiting until this node's clock has been compared with those of the other nodes"
            : measured.Value.Duration() > MostDeviation ? "waiting until this node's clock is corrected"
            : null;
    }
}
