using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>
/// The conclusion from a quorum's responses: the state of a register, or what must happen before the state is certain.
/// </summary>
/// <param name="Current">The newest live value, if no slot is open.</param>
/// <param name="Asked">The live value of the requested slot, if no slot is open.</param>
/// <param name="Open">A slot that must be settled first.</param>
/// <param name="OpenVerdict">The verdict on the open slot.</param>
/// <param name="TooShallow">The drives that may hide older versions on which the result depends.</param>
/// <param name="IsTorn">
/// The responses date from different times, and together they describe a state that may never have existed.
/// </param>
/// <param name="Unbacked">
/// The drives that must be asked again, because they hold a live value whose tombstone the others may have collected.
/// </param>
internal readonly record struct RegisterJudgement(
    ValueGroup? Current,
    ValueGroup? Asked,
    VersionId? Open,
    SlotVerdict OpenVerdict,
    PositionSet TooShallow,
    bool IsTorn = false,
    PositionSet Unbacked = default)
{
    public bool IsCertain => Open is null && TooShallow.IsEmpty && !IsTorn && Unbacked.IsEmpty;

    /// <summary>Determines the current version and, if a slot is requested, the value of that slot.</summary>
    /// <remarks>
    /// The search goes from the youngest slot down to the first live one. Each drive shows its entries only down to its
    /// horizon, which is its own newest live version. If that version turns out to be removed, the absence of older
    /// entries proves nothing. The drive may hold an older value, and it may also hold what superseded that value.
    /// Responses can be torn. Drive 1 responds. Then a client writes a version that misses drive 2, and the previous
    /// version is removed (or gets other tags). Then drive 2 responds. Neither response shows the new version, and the
    /// removal exposes an older version that was never current. A change that is younger than the winning version is
    /// therefore trusted only if a read quorum knew its ballot when it responded. One of those drives holds whatever
    /// was acknowledged before the change.
    /// </remarks>
    public static RegisterJudgement Of(ReplicaViews views, VersionId? asked)
    {
        ValueGroup? current = null;
        Ballot newest = Ballot.Zero;
        foreach (VersionId slot in views.Slots())
        {
            if (current is not null && views.YoungestIn(slot) < current.Entry.Birth)
            {
                break;
            }

            SlotVerdict verdict = views.Judge(slot);
            if (verdict.Certainty != SlotCertainty.Certain)
            {
                PositionSet hiding = slot == asked ? default : views.MayHide(slot);
                return hiding.IsEmpty
                    ? new RegisterJudgement(null, null, slot, verdict, default)
                    : new RegisterJudgement(null, null, null, default, hiding);
            }

            newest = verdict.Winner is { } winner && winner.Ballot > newest ? winner.Ballot : newest;
            if (Live(verdict.Winner) is { } live && (current is null || live.Entry.Birth > current.Entry.Birth))
            {
                current = live;
            }
        }

        // Judge the requested slot last, because a younger open version must be settled first.
        ValueGroup? askedValue = null;
        if (asked is { } wanted)
        {
            SlotVerdict verdict = views.Judge(wanted);
            if (verdict.Certainty != SlotCertainty.Certain)
            {
                return new RegisterJudgement(null, null, wanted, verdict, default);
            }

            askedValue = Live(verdict.Winner);
        }

        bool isTorn = newest > (current?.Entry.Birth ?? Ballot.Zero) && !views.HasQuorumSince(newest);
        PositionSet unbacked = UnbackedIn(views, current) | UnbackedIn(views, askedValue);
        return new RegisterJudgement(
            current, askedValue, null, default, TooShallowFor(views, current), isTorn, unbacked);
    }

    private static PositionSet UnbackedIn(ReplicaViews views, ValueGroup? value) =>
        value is not null && !views.IsBacked(value) ? value.Holders : default;

    private static ValueGroup? Live(ValueGroup? winner) => winner is { Entry.IsRemoved: false } ? winner : null;

    private static PositionSet TooShallowFor(ReplicaViews views, ValueGroup? current)
    {
        Ballot floor = current?.Entry.Birth ?? Ballot.Zero;
        PositionSet shallow = default;
        foreach (int position in views.Voting)
        {
            if (views.HorizonOf(position) > floor)
            {
                shallow = shallow.With(position);
            }
        }

        return shallow;
    }
}
