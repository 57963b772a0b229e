using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>
/// The result of preparing a register: an error, or a state that is certain as long as the quorum keeps its promise for
/// the ballot.
/// </summary>
internal readonly record struct PreparedRegister(
    ObjectError Error, Ballot Ballot, ReplicaViews? Views, RegisterJudgement Judgement)
{
    /// <summary>After an error, the value that a read quorum could neither settle nor rule out, if any.</summary>
    public ValueGroup? Undecided => Judgement.OpenVerdict.Winner;

    public static PreparedRegister Failed(ObjectError error) => new(error, default, null, default);

    public ResolvedRegister ToResolved() => new(
        Judgement.Current is { } current ? RegisterValue.Of(current.Entry) : null,
        Judgement.Asked is { } asked ? RegisterValue.Of(asked.Entry) : null)
    {
        IsContested = Judgement.Asked is { } live && Views!.Judge(live.Entry.Slot).HasLeftovers,
    };
}
