using Cairn.Cluster.Agreement;
using Cairn.Drives.Mounting;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>Keeps a node from erasing a drive if its own copy of the layout proves that the drive has not left.</summary>
/// <remarks>Only a sole voter takes part in every layout change. Any other node may have been drained without recording it.</remarks>
public static class EraseCheck
{
    /// <exception cref="FormationException">The store still uses one of the drives.</exception>
    public static async Task RunAsync(IReadOnlyList<string> paths, IReadOnlyList<DriveId> drives, TimeProvider time)
    {
        AgreedDocument newest = AgreedDocument.None;
        foreach (string path in paths)
        {
            byte[]? copy = await DriveProber.TryReadDocumentAsync(path, DriveAcceptorStore.Document, time);
            if (DriveAcceptorStore.TryDecode(copy, out AcceptorState? state) && state?.Document.Version > newest.Version)
            {
                newest = state.Document;
            }
        }

        if (newest.Version == 0)
        {
            return;
        }

        StoreLayout layout = LayoutFormation.Decode(newest);
        foreach (LayoutDrive drive in layout.Drives)
        {
            if (drives.Contains(drive.Id) && drive.Duty != LayoutDuty.Left && layout.Voters.All(voter => voter == drive.Node))
            {
                throw new FormationException(
                    $"Nothing was erased, because drive {drive.Id} has not left the store. Start without --erase-drives, and drain it.");
            }
        }
    }
}
