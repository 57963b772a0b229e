using Cairn.Drives;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.RestoredDrives;

/// <summary>Decides when this node runs a periodic round of marks.</summary>
/// <remarks>
/// Purpose: a round sends the marks of all drives to all nodes, so one node's round serves the whole store.
/// Rule: each node has two turns in a period, at its own offset. It skips a turn if it used the previous one, or if a
/// round since then has covered every drive that it can reach. So it starts a round within a period of the last one.
/// Small stores have one turn in a period and skip none, because more wake-ups would cost more than their rounds.
/// Concurrency: one caller at a time.
/// </remarks>
internal sealed class MarkTurn(StoreEngine engine, MarkExchange marks)
{
    private static readonly TimeSpan MinSharedPeriod = TimeSpan.FromSeconds(2);

    private bool _hasUsedPrevious;

    private bool IsShared => marks.Period >= MinSharedPeriod;

    /// <summary>Returns whether to run a round. Call this once in each turn.</summary>
    public bool Take()
    {
        // A node that was not heard may know more than those that were, so it is asked until it responds.
        HashSet<DriveId> announced = marks.TakeAnnounced();
        bool isDue = IsShared
            ? !_hasUsedPrevious && (!marks.HasHeardAll || (marks.HasNews && !CoversAll(announced)))
            : !marks.HasHeardAll || marks.HasNews;
        _hasUsedPrevious = isDue;
        return isDue;
    }

    /// <summary>Returns the time until the next turn.</summary>
    public TimeSpan GetDelay()
    {
        if (!IsShared)
        {
            return engine.Environment.Time.GetAlignedDelay(marks.Period);
        }

        TimeSpan interval = marks.Period / 2;
        NodeOrder order = NodeOrder.OfAll(engine.Placement);
        TimeSpan offset = interval * (order.ComputeRank(work: null) ?? 0) / order.Count;
        return TimerAlignment.GetAlignedDelay(engine.Environment.Time.GetUtcNow() - offset, interval);
    }

    private bool CoversAll(HashSet<DriveId> announced) => engine.Drives.All(drive =>
        announced.Contains(drive.Id)
        || drive.State is DriveState.Offline or DriveState.Poisoned
        || engine.Layout.Drives[drive.Index].Duty == LayoutDuty.Left);
}
