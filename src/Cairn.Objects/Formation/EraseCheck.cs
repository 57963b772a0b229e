using Cairn.Cluster.Agreement;
using Cairn.Drives;
using Cairn.Drives.Mounting;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>Lets a node erase a drive only if an agreed layout proves that the drive has left the store.</summary>
/// <remarks>
/// Invariants: a drive never returns under its ID, and IDs are random. Any agreed layout that shows the departure is
/// therefore proof, however old it is. A layout is agreed if a majority of its voters accepted it under one ballot.
/// One node's copy may be a proposal that failed, and the absence of a drive from a layout proves nothing.
/// </remarks>
public static class EraseCheck
{
    // The votes differ for a moment while the layout changes.
    private const int MaxInquiries = 3;

    /// <param name="paths">The paths of this node's drives.</param>
    /// <param name="drives">The drives that the operator wants erased.</param>
    /// <param name="askOthersAsync">Fetches the votes of the other nodes, by their names.</param>
    /// <param name="time">For timeouts.</param>
    /// <returns>The drives that may be erased. A drive that could not be probed is left out.</returns>
    /// <exception cref="FormationException">One of the drives is not known to have left.</exception>
    public static async Task<DriveId[]> RunAsync(
        IReadOnlyList<string> paths,
        IReadOnlyList<DriveId> drives,
        Func<Task<Dictionary<string, AcceptorState>>> askOthersAsync,
        TimeProvider time)
    {
        Dictionary<DriveId, AcceptorState> copies = [];
        string? unreadablePath = null;
        List<DriveId> present = [];
        foreach (string path in paths)
        {
            if ((await DriveProber.ProbeAsync(path, time)).Format is not { } format)
            {
                continue;
            }

            present.Add(format.Drive);
            DriveResult<byte[]?> copy = await DriveProber.ReadDocumentAsync(path, format.Drive, DriveAcceptorStore.Document, time);
            if (!copy.IsOk || !StoredVotes.TryDecode(copy.Value, out AcceptorState? state))
            {
                unreadablePath = path;
            }
            else if (state?.Document.Version > 0)
            {
                copies[format.Drive] = state;
            }
        }

        DriveId[] erasable = [.. present.Intersect(drives)];
        List<Proposal> proposals = Count(copies, present, []);
        for (int i = 0; i < MaxInquiries && erasable.Any(drive => NeedsInquiry(drive, proposals, isFirst: i == 0)); i++)
        {
            proposals.AddRange(Count(copies, present, await askOthersAsync()));
        }

        foreach (DriveId drive in erasable)
        {
            Check(drive, proposals, unreadablePath);
        }

        return erasable;
    }

    private static bool NeedsInquiry(DriveId id, List<Proposal> proposals, bool isFirst) =>
        !IsProven(id, proposals) && (isFirst || proposals.Any(proposal => HasLeft(id, proposal.Layout)));

    private static List<Proposal> Count(
        Dictionary<DriveId, AcceptorState> copies, List<DriveId> present, Dictionary<string, AcceptorState> votes)
    {
        List<Proposal> proposals = [];
        foreach (AcceptorState state in copies.Values.Concat(votes.Values).DistinctBy(VoteOf))
        {
            StoreLayout layout = LayoutFormation.Decode(state.Document);
            List<string> voters = [.. votes.Keys.Where(node => VoteOf(votes[node]) == VoteOf(state))];

            // This node has cast its vote only if more than half of its drives store it.
            string? own = layout.Drives.FirstOrDefault(drive => present.Contains(drive.Id))?.Node;
            DriveId[] active =
                [.. layout.Drives.Where(drive => drive.Node == own && drive.Duty != LayoutDuty.Left).Select(drive => drive.Id)];
            DriveId[] voting = active.Length > 0 ? active : [.. present];
            int holders = copies.Count(copy => voting.Contains(copy.Key) && VoteOf(copy.Value) == VoteOf(state));
            if (own is not null && 2 * holders > voting.Length)
            {
                voters.Add(own);
            }

            proposals.Add(new Proposal(layout, VotingPeers.ElectorateOf(layout).IsMajority(voters)));
        }

        return proposals;
    }

    private static (Ballot, AgreedDocument) VoteOf(AcceptorState state) => (state.Accepted, state.Document);

    private static bool IsProven(DriveId id, List<Proposal> proposals) =>
        proposals.Any(proposal => proposal.IsAgreed && HasLeft(id, proposal.Layout));

    private static bool HasLeft(DriveId id, StoreLayout layout) =>
        layout.HasHad(id) && !layout.Drives.Any(drive => drive.Id == id && drive.Duty != LayoutDuty.Left);

    private static void Check(DriveId id, List<Proposal> proposals, string? unreadablePath)
    {
        if (IsProven(id, proposals))
        {
            return;
        }

        if (proposals.Any(proposal => proposal.Layout.HasHad(id)))
        {
            throw new FormationException(
                $"Nothing was erased, because drive {id} has not left the store in any layout that a majority of the "
                + "voters confirms. Start without --erase-drives, and drain it. If it has been drained, start the "
                + "other nodes first.");
        }

        string reason = unreadablePath is null
            ? "no layout that this node can reach lists the drive"
            : $"the layout on {unreadablePath} cannot be read";
        throw new FormationException(
            $"Nothing was erased, because {reason}, so drive {id} may still be in use. Check the drives, and start the "
            + "other nodes first. If you know that the drive has left the store, reformat it.");
    }

    private sealed record Proposal(StoreLayout Layout, bool IsAgreed);
}
