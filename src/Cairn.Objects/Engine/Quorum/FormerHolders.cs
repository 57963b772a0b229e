using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>The drives outside a partition, any of which may have held it under an earlier layout.</summary>
/// <remarks>
/// Purpose: a restored drive holds what the layout of its snapshot gave it, and no record says which layout that was.
/// These drives never vote, and there are none in a store whose layout has never changed.
/// See: docs/design/restored-drives.md.
/// </remarks>
internal sealed class FormerHolders(StoreEngine engine, Partition partition)
{
    public DriveHandle[] Drives { get; } =
        [.. ListAll(engine.Placement).Where(drive => partition.PositionOf(drive) < 0)];

    /// <summary>Lists all drives that may hold copies of any partition.</summary>
    public static IEnumerable<DriveHandle> ListAll(StorePlacement placement) => placement.Layout.Progress.HasBegun
        ? placement.Drives.Where(drive => placement.Layout.Drives[drive.Index].Duty != LayoutDuty.Left)
        : [];

    /// <summary>Lists the drives that have left the layout. They keep their shards, but the store cannot read them.</summary>
    public static IEnumerable<DriveHandle> ListDrained(StorePlacement placement) =>
        placement.Drives.Where(drive => placement.Layout.Drives[drive.Index].Duty == LayoutDuty.Left);

    /// <summary>Reads the entries of a slot, highest ballot first.</summary>
    /// <returns>The entries, and whether all drives have responded.</returns>
    public async ValueTask<(List<(DriveHandle Drive, RegisterEntry Entry)> Entries, bool IsComplete)> ReadAsync(
        RegisterKey key, VersionId slot)
    {
        DriveResult<RegisterView>[] views = await Task.WhenAll(
            Drives.Select(drive => drive.ReadAsync(key, slot, withInline: false, engine.EveryEpoch).AsTask()));
        IEnumerable<(DriveHandle, RegisterEntry)> entries =
            from pair in Drives.Zip(views)
            where pair.Second.IsOk
            from entry in pair.Second.Value!.Entries
            where entry.Slot == slot
            orderby entry.Ballot descending
            select (pair.First, entry);
        return ([.. entries], views.All(view => view.Fault is DriveFault.None or DriveFault.Corrupt));
    }

    /// <summary>Lists the offline drives that are worth waiting for.</summary>
    /// <remarks>A drive that stays away must not hold up the whole store, unless drives are being restored.</remarks>
    public async ValueTask<DriveHandle[]> FindAwaitedAsync()
    {
        DriveHandle[] absent = [.. Drives.Where(drive => engine.Absences.Observe(drive) is not null)];
        DriveHandle[] recent = [.. absent.Where(drive => engine.Absences.Observe(drive) < DriveAbsences.Timeout)];
        return recent.Length < absent.Length && await engine.IsRestoringAsync() ? absent : recent;
    }
}
