using Cairn.Cluster.Agreement;
using Cairn.Drives;
using Cairn.Drives.Mounting;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>Keeps a node from erasing a drive if its own copy of the layout proves that the drive has not left.</summary>
/// <remarks>Only a sole voter takes part in every layout change. Any other node may have been drained without recording it.</remarks>
public static class EraseCheck
{
    /// <returns>The drives that may be erased. A drive that could not be probed is left out, because it was not checked.</returns>
    /// <exception cref="FormationException">The store still uses one of the drives, or an unreadable layout may say so.</exception>
    public static async Task<DriveId[]> RunAsync(IReadOnlyList<string> paths, IReadOnlyList<DriveId> drives, TimeProvider time)
    {
        AgreedDocument newest = AgreedDocument.None;
        string? unreadablePath = null;
        List<DriveId> present = [];
        foreach (string path in paths)
        {
            if ((await DriveProber.ProbeAsync(path, time)).Format is not { } format)
            {
                continue;
            }

            present.Add(format.Drive);
            DriveResult<byte[]?> copy = await DriveProber.ReadDocumentAsync(path, DriveAcceptorStore.Document, time);
            if (!copy.IsOk || !DriveAcceptorStore.TryDecode(copy.Value, out AcceptorState? state))
            {
                unreadablePath = path;
            }
            else if (state?.Document.Version > newest.Version)
            {
                newest = state.Document;
            }
        }

        StoreLayout? layout = newest.Version == 0 ? null : LayoutFormation.Decode(newest);
        DriveId[] erasable = [.. present.Intersect(drives)];
        foreach (DriveId drive in erasable)
        {
            Check(drive, layout, unreadablePath);
        }

        return erasable;
    }

    private static void Check(DriveId id, StoreLayout? layout, string? unreadablePath)
    {
        if (layout?.Drives.FirstOrDefault(known => known.Id == id) is { } drive)
        {
            if (drive.Duty != LayoutDuty.Left && layout.Voters.All(voter => voter == drive.Node))
            {
                throw new FormationException(
                    $"Nothing was erased, because drive {id} has not left the store. Start without --erase-drives, and drain it.");
            }
        }
        else if (unreadablePath is not null)
        {
            throw new FormationException(
                $"Nothing was erased, because the layout on {unreadablePath} cannot be read, so drive {id} may still be in use. "
                + "Check the device and its permissions. If you know that the drive has left the store, reformat it.");
        }
    }
}
