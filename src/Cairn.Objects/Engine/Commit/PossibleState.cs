using Cairn.Objects.Engine.Data;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>Selects what a listing shows for a register that cannot be settled.</summary>
/// <remarks>
/// A key that may exist must be listed, because a client that mirrors the bucket would otherwise delete its own copy.
/// An undecided write therefore counts as done, and an undecided delete as not done.
/// </remarks>
internal static class PossibleState
{
    /// <returns>The state, or null if the drives may hide the version that would be current.</returns>
    public static ResolvedRegister? Find(ReplicaViews views, VersionId? asked, IRecordPieces records)
    {
        RegisterValue? current = views.Slots().Select(FindValue).OfType<RegisterValue>().MaxBy(value => value.Birth);
        if (asked is { } slot)
        {
            return new ResolvedRegister(current, FindValue(slot));
        }

        bool isListed = current is not null && !records.IsDeleteMarker(views.Key.Space, current.Body);
        foreach (int position in isListed ? default : views.Voting)
        {
            bool mayBeRemoved = current is not null && views.GroupsOf(current.Slot)[0].Entry.IsRemoved;
            if (mayBeRemoved || views.HorizonOf(position) > (current?.Birth ?? Ballot.Zero))
            {
                return null;
            }
        }

        return new ResolvedRegister(current, null);

        RegisterValue? FindValue(VersionId candidate)
        {
            SlotVerdict verdict = views.Judge(candidate);
            ValueGroup? shown = verdict.Certainty == SlotCertainty.Certain
                ? verdict.Winner
                : views.GroupsOf(candidate).Find(
                    group => group.Ballot <= verdict.Winner!.Ballot && (group.IsCommitted || !Deletes(group)));
            return shown is { Entry.IsRemoved: false } ? RegisterValue.Of(shown.Entry) : null;
        }

        bool Deletes(ValueGroup group) =>
            group.Entry.IsRemoved || records.IsDeleteMarker(views.Key.Space, group.Entry.Body);
    }
}
