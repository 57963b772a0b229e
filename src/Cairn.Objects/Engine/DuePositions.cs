using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine;

/// <summary>Says on which positions the absence of a value is a fault.</summary>
/// <remarks>
/// Purpose: a position that a change of the erasure code has added lacks the older values until the change copies them.
/// Checks and repairs must neither report that as damage nor do the copying.
/// </remarks>
internal static class DuePositions
{
    /// <summary>Returns the positions that must hold a committed value by now.</summary>
    public static PositionSet Find(StoreEngine engine, Partition partition, RegisterKey key, RegisterValue value)
    {
        if (partition.Layout.CodeChange is not { } change
            || (change.Stage == CodeChangeStage.Joint && change.Done.Contains(partition.Index)))
        {
            return partition.All;
        }

        // A value without data does not show whether it is older than the added positions.
        IEnumerable<int> widths = engine.PiecesOf(key, value.Body, value.Data).Select(piece => piece.Code.Total);
        return widths.DefaultIfEmpty().Max() == partition.Width ? partition.All : partition.Quorums.Established;
    }

    /// <summary>
    /// Returns whether a drive has committed a value in the slot. A drive that cannot say may have one.
    /// </summary>
    public static async ValueTask<bool> HasRecordAsync(DriveReplica drive, RegisterKey key, VersionId slot)
    {
        DriveResult<RegisterView> view = await drive.ReadAsync(key, slot, withInline: false);
        return !view.IsOk || view.Value.Entries.Any(entry => entry.Slot == slot && entry.IsCommitted);
    }
}
