using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recoding;

/// <summary>Shares the tables of the product's planner between runs, because planning is expensive.</summary>
/// <remarks>
/// Invariants: the planner always sees the first IDs of the drives, so a plan does not depend on the run that needed it
/// first. Concurrency: any thread.
/// </remarks>
internal static class PlanCache
{
    private static readonly ConcurrentDictionary<string, StoreLayout> Plans = new(StringComparer.Ordinal);

    /// <summary>Returns the next layout.</summary>
    /// <param name="shape">The shape of the store.</param>
    /// <param name="layout">The present layout, in which no position moves.</param>
    /// <param name="change">A change of the code, or drives to add and to drain. Drives have their first IDs.</param>
    /// <param name="getDriveOf">Returns the present ID of a node's drive.</param>
    public static StoreLayout Apply(
        StoreShape shape, StoreLayout layout, LayoutChange change, Func<string, DriveId> getDriveOf)
    {
        string key = $"{shape.Drives} {XxHash64.HashToUInt64(MemoryMarshal.AsBytes(layout.Table.Span))} "
            + $"{layout.Standard} {layout.CodeChange?.OldStandard} {layout.CodeChange?.Stage} "
            + $"{string.Join(',', layout.Drives.Select(drive => drive.Node + drive.Duty))} {change.Code} "
            + $"+{string.Join(',', change.Added.Select(drive => drive.Node))} -{string.Join(',', change.Drained)}";
        StoreLayout plan = Plans.GetOrAdd(key, _ => ChangePlanner.Plan(WithFirstIds(shape, layout), change).Layout);
        LayoutDrive[] drives = [.. plan.Drives.Select(drive => drive with { Id = getDriveOf(drive.Node) })];
        ushort[] table = [.. plan.Table.Span];
        return change.Code is { } code
            ? CodeSteps.Begin(layout, drives, code, table, plan.Progress.Target)
            : layout.Next(drives, table, layout.Progress with { Target = plan.Progress.Target });
    }

    private static StoreLayout WithFirstIds(StoreShape shape, StoreLayout layout)
    {
        LayoutDrive[] drives = [.. layout.Drives.Select(drive => drive with { Id = shape.GetFirst(drive.Node).Id })];
        ushort[] table = [.. layout.Table.Span];
        return new(layout.Epoch, drives, layout.Width, layout.StandardParity, layout.ReducedParity, table)
        {
            LeastVersion = layout.LeastVersion,
            Progress = layout.Progress,
        };
    }
}
