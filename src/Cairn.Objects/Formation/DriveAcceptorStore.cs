using Cairn.Cluster.Agreement;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Format;
using Cairn.Drives.Registers;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>Keeps what this node has voted for on its drives.</summary>
/// <remarks>
/// Invariants: a state is on more than half of the drives before it counts; it is read from so many that one of them has it.
/// Only drives count that the accepted layout has: others were never needed, and may be taken away again. Where a layout
/// changes them, a state needs more than half of those before and of those after. Of several states, the one with the
/// highest promise is the last, and of these the one accepted last: what is accepted has the ballot that was promised. A
/// drive that took another one's place knows nothing: when all can be read and fewer hold a state than a save leaves behind,
/// the node has never voted, or has lost its vote with its drives, and enters as a new one.
/// Before a state gives the node further drives, the previous state is written to more than half of them. Otherwise a crash
/// could leave the new state on too few of its drives, which would look like a lost vote. The new state reaches an added
/// drive only after more than half of the previous drives, so that those can never again supply the previous state.
/// Failure: a save that reached too few drives may be found by one start and missed by the next; so what is found is
/// brought to enough drives before anybody hears of it. A damaged copy is no answer (<see cref="StoredVotes"/>), and is
/// replaced.
/// </remarks>
public sealed class DriveAcceptorStore(IReadOnlyList<DriveBay> bays) : IAcceptorStore
{
    internal const string Document = DriveDocuments.VoteName;

    // The drives that vote, by the state that was read or written last.
    private HashSet<DriveId> _voting = [];
    private AcceptorState? _last;

    /// <summary>True if other nodes can supply the layout, so that damaged copies count as a lost vote.</summary>
    public bool HasOtherNodes { get; init; }

    /// <summary>Replaces a lost vote if the node has only one drive, and there are no other nodes.</summary>
    internal LayoutRecreation? Recreation { get; init; }

    public async ValueTask<AcceptorState?> LoadAsync(CancellationToken cancellationToken)
    {
        Dictionary<DriveId, DocumentCopies> copies = await ReadAsync(cancellationToken);
        StoredVotes votes = new(copies);
        Dictionary<DriveId, AcceptorState?> answers = votes.Confirmed;
        (AcceptorState? newest, HashSet<DriveId> voting, int holders, int needed) = Count(answers);
        if (holders < needed)
        {
            // An unconfirmed copy may be the only one that is left of an acknowledged save.
            answers = votes.Plausible;
            (newest, voting, holders, needed) = Count(answers);
        }

        if (newest is null && await TryRecreateAsync(copies, cancellationToken) is { } recreated)
        {
            await SaveAsync(recreated, cancellationToken);
            return recreated;
        }

        if (newest is null || holders < needed)
        {
            _last = null;
            if ((HasOtherNodes ? copies.Count : answers.Count) < bays.Count || bays.Count < voting.Count)
            {
                throw Missing(holders, needed, voting.Count, [.. answers.Keys], [.. copies.Keys]);
            }

            return null;
        }

        // If no added drive has the newest state, it may not have reached more than half of the previous drives yet.
        AcceptorState? previous = FindNewest(answers.Values.Where(state => !newest.Equals(state)));
        HashSet<DriveId> before = previous is null ? voting : VotingIn(previous);
        bool isGrowing = before.IsProperSubsetOf(voting)
            && answers.All(answer => before.Contains(answer.Key) || !newest.Equals(answer.Value));
        _voting = isGrowing ? before : voting;
        _last = newest;
        await RepairAsync(newest, copies, answers, cancellationToken);
        return newest;
    }

    /// <summary>Buckets are on drives of all nodes, or nearly so; a store with nothing of that kind has nothing to lose.</summary>
    public async ValueTask<bool> HasServedAsync(CancellationToken cancellationToken)
    {
        foreach (RegisterSpaceModel space in RegisterSpaces.WithoutBucket)
        {
            ListRequest any = new() { Space = space.Space, Bucket = default, AllVersions = true, Limit = 1 };
            foreach (DriveBay bay in bays)
            {
                DriveResult<ListReply> listed = await bay.ListAsync(any, cancellationToken);
                if (listed.IsOk && listed.Value.Rows.Count > 0)
                {
                    return true;
                }
            }
        }

        return false;
    }

    public async ValueTask SaveAsync(AcceptorState state, CancellationToken cancellationToken)
    {
        HashSet<DriveId> voting = VotingIn(state);
        if (_last is not null && !voting.IsSubsetOf(_voting))
        {
            await WriteAsync(_last, voting, cancellationToken);
        }

        await WriteAsync(state, voting, cancellationToken);
        _voting = voting;
        _last = state;
    }

    private async ValueTask<Dictionary<DriveId, DocumentCopies>> ReadAsync(CancellationToken cancellationToken)
    {
        Dictionary<DriveId, DocumentCopies> copies = [];
        foreach (DriveBay bay in bays)
        {
            if (bay.Drive is { } drive && await drive.ReadDocumentCopiesAsync(Document, cancellationToken) is { IsOk: true } read)
            {
                copies.Add(bay.Id, read.Value);
            }
        }

        return copies;
    }

    private ValueTask<AcceptorState?> TryRecreateAsync(Dictionary<DriveId, DocumentCopies> copies, CancellationToken cancellationToken) =>
        Recreation is not null && !HasOtherNodes && bays is [var only] && copies.TryGetValue(only.Id, out DocumentCopies? files)
            ? Recreation.TryRunAsync(only, files, cancellationToken)
            : default;

    /// <returns>The newest state, the drives that vote by it, how many of them hold a state, and how many must.</returns>
    private (AcceptorState? Newest, HashSet<DriveId> Voting, int Holders, int Needed) Count(Dictionary<DriveId, AcceptorState?> answers)
    {
        AcceptorState? newest = FindNewest(answers.Values);
        HashSet<DriveId> voting = VotingIn(newest);
        int holders = CountPlaces(voting, [.. answers.Where(answer => answer.Value is not null).Select(answer => answer.Key)]);
        return (newest, voting, holders, voting.Count - MajorityOf(voting) + 1);
    }

    // Only a drive with another state has to be written. A node whose drives are all full must still start.
    private async ValueTask RepairAsync(
        AcceptorState newest,
        Dictionary<DriveId, DocumentCopies> copies,
        Dictionary<DriveId, AcceptorState?> answers,
        CancellationToken cancellationToken)
    {
        byte[] bytes = AgreementCodec.Encode(newest);
        bool isBehind = answers.Values.Any(state => !newest.Equals(state));
        foreach (DriveBay bay in bays.Where(bay => copies.ContainsKey(bay.Id)))
        {
            bool isCurrent = answers.TryGetValue(bay.Id, out AcceptorState? state) && newest.Equals(state);
            bool needsRepair = isCurrent ? !copies[bay.Id].IsIntact : !isBehind;
            if (needsRepair && bay.Drive is { } drive)
            {
                _ = await drive.RepairDocumentAsync(Document, bytes, cancellationToken);
            }
        }

        if (isBehind)
        {
            await SaveAsync(newest, cancellationToken);
        }
    }

    private async ValueTask WriteAsync(AcceptorState state, HashSet<DriveId> voting, CancellationToken cancellationToken)
    {
        byte[] bytes = AgreementCodec.Encode(state);
        HashSet<DriveId> saved = [];
        await WriteToAsync(bays.Where(bay => _voting.Contains(bay.Id)));
        RequireMajority(_voting, saved.Count + CountGone(_voting));
        await WriteToAsync(bays.Where(bay => !_voting.Contains(bay.Id)));
        RequireMajority(_voting, CountPlaces(_voting, saved));
        RequireMajority(voting, CountPlaces(voting, saved));

        async ValueTask WriteToAsync(IEnumerable<DriveBay> targets)
        {
            foreach (DriveBay bay in targets)
            {
                if (bay.Drive is { } drive
                    && await drive.WriteDocumentAsync(Document, bytes, cancellationToken) == DriveFault.None)
                {
                    saved.Add(bay.Id);
                }
            }
        }
    }

    private static void RequireMajority(HashSet<DriveId> voting, int reached)
    {
        if (voting.Count > 0 && reached < MajorityOf(voting))
        {
            throw new IOException(
                $"Only {reached} of {voting.Count} drives of this node are writable; {MajorityOf(voting)} are needed to "
                + "agree on a layout.");
        }
    }

    private static AcceptorState? FindNewest(IEnumerable<AcceptorState?> states) =>
        states.OfType<AcceptorState>().MaxBy(state => (state.Promised, state.Accepted));

    private int CountGone(HashSet<DriveId> voting) => voting.Count(id => bays.All(bay => bay.Id != id));

    // A new drive stands in for one that is gone, since it will have its place in the layout.
    private int CountPlaces(HashSet<DriveId> voting, HashSet<DriveId> having)
    {
        int voters = having.Count(voting.Contains);
        return voters + Math.Min(CountGone(voting), having.Count - voters);
    }

    private static int MajorityOf(HashSet<DriveId> voting) => (voting.Count / 2) + 1;

    // Before there is a layout, all of them: it will have them.
    private HashSet<DriveId> VotingIn(AcceptorState? state)
    {
        HashSet<DriveId> all = [.. bays.Select(bay => bay.Id)];
        if (state is not { Document.Version: > 0 } || StoredVotes.DecodeLayout(state.Document) is not { } layout)
        {
            return all;
        }

        string? node = layout.Drives.FirstOrDefault(drive => all.Contains(drive.Id))?.Node;
        HashSet<DriveId> own =
            [.. layout.Drives.Where(drive => drive.Node == node && drive.Duty != LayoutDuty.Left).Select(drive => drive.Id)];
        return own.Count > 0 ? own : all;
    }

    private MissingDrivesException Missing(
        int holders, int needed, int voting, HashSet<DriveId> answered, HashSet<DriveId> read)
    {
        bool areLeftOut = bays.Count < voting && answered.Count == bays.Count;
        string reasons = string.Join(" ", bays.Where(bay => !answered.Contains(bay.Id)).Select(bay => read.Contains(bay.Id)
            ? $"The layout in {bay.Name}/documents/{Document} is damaged. Restore it from a backup, or use 'cairn salvage'."
            : bay.Problem ?? $"The drive at {bay.Name} cannot be read."));
        return new MissingDrivesException(areLeftOut
            ? $"The store has {voting} drives on this node, but the node was started with {bays.Count}. "
                + "Start the node with all of its drives."
            : $"more drives of this node: {holders} of {voting} can provide the stored layout, and {needed} are needed. {reasons}")
        {
            AreLeftOut = areLeftOut,
        };
    }
}
