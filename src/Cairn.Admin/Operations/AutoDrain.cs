using Cairn.Admin.Calls;
using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;

namespace Cairn.Admin.Operations;

/// <summary>Drains a node that has been failed for too long, as an administrator would.</summary>
/// <remarks>
/// Invariants: it acts only while all partitions take writes, no other change of the layout is under way, and the other drives have the
/// space. Every node that has the setting runs it; the agreement on the layout lets one of them win.
/// Failure: an obstacle fails the job, so that the verdict names it.
/// </remarks>
public sealed class AutoDrain(AdminServices services, LayoutAdministration layout, TimeSpan after, TimeProvider time)
{
    /// <summary>No drive may be fuller than this afterwards.</summary>
    private const double MaxUsedShare = 0.8;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    // Since when this process has seen each node as failed without a break.
    private Dictionary<string, long> _failed = [];

    public static void Start(AdminServices services, TimeSpan after, TimeProvider time)
    {
        if (after > TimeSpan.Zero && services.Layout is { } layout)
        {
            services.Store.Jobs.Start("auto-drain", new AutoDrain(services, layout, after, time).TakeStepAsync);
        }
    }

    /// <summary>Whether each drive that gets more partitions can hold them.</summary>
    /// <param name="drives">The share of each drive, and its state if that is known.</param>
    public static bool HasSpace(IReadOnlyList<(DriveShare Share, DriveStatus? Drive)> drives)
    {
        // Other files on a drive make this estimate larger, never smaller.
        double partitionBytes = drives.Max(one => one.Share.Holds == 0 ? 0 : (double)(one.Drive?.UsedBytes ?? 0) / one.Share.Holds);
        return drives.Where(one => one.Share.WillHold > one.Share.Holds).All(one =>
            one.Drive is { State: "online", UsedBytes: { } used, FreeBytes: { } free }
            && used + ((one.Share.WillHold - one.Share.Holds) * partitionBytes) <= (used + free) * MaxUsedShare);
    }

    private async ValueTask<TimeSpan?> TakeStepAsync(CancellationToken stopping)
    {
        MetricReading reading = await services.Metrics.ReadAsync(stopping);
        IReadOnlyList<LayoutDrive> places = services.Cluster.Layout.Drives;

        // A node that has been away since before this process started is unknown to it.
        _failed = reading.Cluster.Nodes
            .Where(node => node.State is "failed" or "unknown")
            .Where(node => places.Any(drive => drive.Node == node.Name && drive.Duty == LayoutDuty.Active))
            .ToDictionary(node => node.Name, node => _failed.GetValueOrDefault(node.Name, time.GetTimestamp()));
        if (_failed.Keys.FirstOrDefault(node => time.GetElapsedTime(_failed[node]) >= after) is { } due
            && await TryDrainAsync(due, reading, stopping) is { } obstacle)
        {
            throw new IOException($"{due} cannot be drained. {obstacle}");
        }

        return Period;
    }

    /// <returns>The obstacle; null if the drain has begun, or if the layout has just changed.</returns>
    private async Task<string?> TryDrainAsync(string node, MetricReading reading, CancellationToken stopping)
    {
        if (reading.Quorum is not { CanRead: true, CanWrite: true } || await layout.GetAsync(stopping) is not { } state)
        {
            return "The other nodes have too few available drives for a read and write quorum.";
        }

        if (state.Standings.Any(standing => standing.Node == node) || state.Layout.Epoch != services.Cluster.Layout.Epoch)
        {
            return null;
        }

        if (state.IsStopped || state.Waiting + state.UnderWay > 0 || state.Layout.CodeChange is not null)
        {
            return "Another layout change is in progress, or data moves were stopped.";
        }

        LayoutWish wish = new() { Drained = [node] };
        LayoutAnswer planned = await layout.PlanAsync(wish, stopping);
        if (planned.Plan is not { } plan)
        {
            return planned.Problem;
        }

        Dictionary<string, DriveStatus> known = reading.Drives.ToDictionary(pair => pair.Drive.Id, pair => pair.Drive);
        if (!HasSpace([.. plan.Shares.Zip(plan.Layout.Drives, (share, place) => (share, known.GetValueOrDefault(place.Id.ToString())))]))
        {
            return "A drive that would receive the node's data is offline or would be more than 80% full. Bring offline drives back, "
                + "or add drives.";
        }

        LayoutAnswer applied = await layout.ApplyAsync(wish, state.Layout.Epoch, stopping);
        return applied.Outcome is LayoutOutcome.Done or LayoutOutcome.Outdated ? null : applied.Problem;
    }
}
