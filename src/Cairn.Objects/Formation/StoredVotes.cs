using Cairn.Cluster.Agreement;
using Cairn.Drives.Format;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>Decides which of the copies of a node's vote on its drives can be trusted.</summary>
/// <remarks>
/// Purpose: a vote that an older release wrote has no checksum, but may be the newest.
/// Rules: (1) A vote with a valid checksum is confirmed. (2) Any other vote must parse, including its layout. (3) It is
/// damaged if a vote with at least as much support contradicts it. (4) It is confirmed if more than half of the drives
/// have it, and otherwise only plausible.
/// See: docs/design/formation.md.
/// </remarks>
internal sealed class StoredVotes
{
    /// <summary>About a minute. Ballots that are further apart almost never differ in only one byte.</summary>
    private const ulong MaxRoundClocks = 1UL << 32;

    /// <param name="copies">The files of the drives that could be read.</param>
    public StoredVotes(Dictionary<DriveId, DocumentCopies> copies)
    {
        (DriveId Drive, AcceptorState? State, bool IsChecked)[] votes =
            [.. copies.Select(drive => Read(drive.Key, drive.Value))];
        Dictionary<AcceptorState, int> support = votes
            .Where(vote => vote.State is not null)
            .GroupBy(vote => vote.State!)
            .ToDictionary(same => same.Key, same => same.Any(vote => vote.IsChecked) ? int.MaxValue : same.Count());
        foreach ((DriveId drive, AcceptorState? state, _) in votes)
        {
            if (copies[drive].Content is null)
            {
                Plausible[drive] = null;
                Confirmed[drive] = null;
            }
            else if (state is not null && !IsContradicted(state, support)) // (3)
            {
                Plausible[drive] = state;
                if (support[state] > copies.Count / 2) // (1) and (4)
                {
                    Confirmed[drive] = state;
                }
            }
        }
    }

    /// <summary>The confirmed votes by their drives, with null for a drive that holds no vote.</summary>
    public Dictionary<DriveId, AcceptorState?> Confirmed { get; } = [];

    /// <summary>Like <see cref="Confirmed"/>, but with all votes that are not known to be damaged.</summary>
    public Dictionary<DriveId, AcceptorState?> Plausible { get; } = [];

    /// <returns>False if the document exists, but is not a vote.</returns>
    public static bool TryDecode(byte[]? document, out AcceptorState? state)
    {
        state = null;
        try
        {
            state = document is null ? null : AgreementCodec.DecodeState(document);
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    /// <summary>Applies rule (2), and returns null if the document is missing or damaged.</summary>
    public static AcceptorState? DecodeUnchecked(byte[]? document) =>
        TryDecode(document, out AcceptorState? state)
        && state is not null
        && (state.Document.Version > 0 ? DecodeLayout(state.Document) is not null : state.Document.Content.IsEmpty)
            ? state
            : null;

    /// <returns>Null if the layout is damaged, or needs a newer release.</returns>
    public static StoreLayout? DecodeLayout(AgreedDocument document)
    {
        try
        {
            return LayoutCodec.Decode(document.Content);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private static (DriveId, AcceptorState?, bool) Read(DriveId drive, DocumentCopies copies)
    {
        if (!TryDecode(copies.Checked, out AcceptorState? state) || state is null)
        {
            return (drive, DecodeUnchecked(copies.Plain), false);
        }

        // The checked copy may be an older one. A flipped bit can raise a ballot too, but changes only one byte.
        return copies.IsPlainDamaged
            && DecodeUnchecked(copies.Plain) is { } plain
            && Follows(plain, state)
            && (copies.Plain!.Zip(copies.Checked!).Count(pair => pair.First != pair.Second) > 1 || IsNextRound(plain, state))
                ? (drive, plain, false)
                : (drive, state, true);
    }

    // Two ballots of one process can differ in one byte too. Keeping a slightly higher promise is safe even if it is damage.
    private static bool IsNextRound(AcceptorState later, AcceptorState earlier) =>
        later.Document.Equals(earlier.Document)
        && later.Promised.Incarnation == earlier.Promised.Incarnation
        && later.Promised.Clock - earlier.Promised.Clock < MaxRoundClocks
        && (later.Accepted == earlier.Accepted || later.Accepted == later.Promised);

    private static bool Follows(AcceptorState later, AcceptorState earlier) =>
        later.Promised >= earlier.Promised
        && later.Accepted >= earlier.Accepted
        && later.Promised >= later.Accepted
        && !Conflict(later, earlier);

    private static bool IsContradicted(AcceptorState state, Dictionary<AcceptorState, int> support) =>
        support[state] < int.MaxValue && support.Any(other => other.Value >= support[state] && Conflict(state, other.Key));

    // In Paxos, a ballot has only one document.
    private static bool Conflict(AcceptorState left, AcceptorState right) =>
        (left.Accepted == right.Accepted && !left.Document.Equals(right.Document))
        || (left.Document.Version > 0 && right.Document.Version > 0 && left.Document.Deployment != right.Document.Deployment);
}
