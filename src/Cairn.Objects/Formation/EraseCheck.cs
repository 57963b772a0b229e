using Cairn.Cluster.Agreement;
using Cairn.Drives;
using Cairn.Drives.Mounting;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>Lets a node erase a drive only if a copy of the layout proves that the drive has left the store.</summary>
/// <remarks>
/// Invariants: a drive never returns under its ID, and IDs are random. Any copy that shows the departure is therefore
/// proof, however old it is and whichever node holds it. The absence of a drive from a copy proves nothing.
/// </remarks>
public static class EraseCheck
{
    /// <param name="paths">The paths of this node's drives.</param>
    /// <param name="drives">The drives that the operator wants erased.</param>
    /// <param name="askOthersAsync">
    /// Fetches the copies of the other nodes. They are needed if this node was offline during the drain, or did not vote.
    /// </param>
    /// <param name="time">For timeouts.</param>
    /// <returns>The drives that may be erased. A drive that could not be probed is left out.</returns>
    /// <exception cref="FormationException">One of the drives is not known to have left.</exception>
    public static async Task<DriveId[]> RunAsync(
        IReadOnlyList<string> paths,
        IReadOnlyList<DriveId> drives,
        Func<Task<AgreedDocument[]>> askOthersAsync,
        TimeProvider time)
    {
        List<AgreedDocument> copies = [];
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
            else if (state?.Document.Version > 0)
            {
                copies.Add(state.Document);
            }
        }

        DriveId[] erasable = [.. present.Intersect(drives)];
        if (!erasable.All(drive => HasLeft(drive, FindLayout(drive, copies))))
        {
            copies.AddRange(await askOthersAsync());
        }

        foreach (DriveId drive in erasable)
        {
            Check(drive, FindLayout(drive, copies), unreadablePath);
        }

        return erasable;
    }

    // The newest copy decides, because an older one may be a proposal that was never agreed.
    private static StoreLayout? FindLayout(DriveId id, List<AgreedDocument> copies) => copies
        .OrderByDescending(copy => copy.Version)
        .Select(LayoutFormation.Decode)
        .FirstOrDefault(layout => layout.HasHad(id));

    private static bool HasLeft(DriveId id, StoreLayout? layout) =>
        layout is not null && !layout.Drives.Any(drive => drive.Id == id && drive.Duty != LayoutDuty.Left);

    private static void Check(DriveId id, StoreLayout? layout, string? unreadablePath)
    {
        if (HasLeft(id, layout))
        {
            return;
        }

        if (layout is not null)
        {
            throw new FormationException(
                $"Nothing was erased, because drive {id} has not left the store according to the newest layout that "
                + "this node can reach. Start without --erase-drives, and drain it. If it has been drained, start the "
                + "other nodes first.");
        }

        string reason = unreadablePath is null
            ? "no layout that this node can reach lists the drive"
            : $"the layout on {unreadablePath} cannot be read";
        throw new FormationException(
            $"Nothing was erased, because {reason}, so drive {id} may still be in use. Check the drives, and start the "
            + "other nodes first. If you know that the drive has left the store, reformat it.");
    }
}
