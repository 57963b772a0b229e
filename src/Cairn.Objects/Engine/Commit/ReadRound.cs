using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>Asks as many drives as a read needs, and asks others if one fails, does not vote, or is late.</summary>
internal sealed class ReadRound(
    Partition partition, RegisterKey key, VersionId? slot, bool withInline, StoreEngine engine)
    : HedgedRound<RegisterView>(partition, engine)
{
    private PositionSet _others;

    // If this is set, the round waits for so many votes, and beyond the straggler delay only for busy drives. Otherwise
    // it waits for a read quorum, up to the deadline.
    private int? Wanted { get; init; }

    /// <summary>Enough voting drives have responded.</summary>
    public bool HasVotes { get; private set; }

    /// <summary>Creates a round for the same read that does not wait for drives that hang.</summary>
    public ReadRound Again(int wanted) => new(Partition, key, slot, withInline, Engine) { Wanted = wanted };

    /// <param name="first">The drives to ask at once.</param>
    /// <param name="others">The drives that may be asked as substitutes.</param>
    public void Start(PositionSet first, PositionSet others)
    {
        _others = others;
        Ask(first);
    }

    protected override PositionSet Spare => _others - Asked;

    protected override PositionSet ReplaceLate() =>
        new ReadBalance(Partition, Call).SelectQuickest(Spare, CountMissing(FindVotes() | (Outstanding - Late)));

    protected override DriveStep Step => DriveStep.ReadRecord;

    protected override ValueTask<DriveResult<RegisterView>> CallAsync(int position) =>
        Partition.Drives[position].ReadAsync(key, slot, withInline);

    protected override bool Assess()
    {
        HasVotes = CountMissing(FindVotes()) <= 0;
        return HasVotes;
    }

    protected override PositionSet NextToAsk() => CountMissing(FindVotes() | Outstanding) > 0 ? _others : default;

    protected override bool AssessLate(TimeSpan age) => Wanted is not null && FindBusy(age).IsEmpty;

    private int CountMissing(PositionSet votes) => Wanted - votes.Count ?? Partition.Quorums.CountMissingToRead(votes);

    private PositionSet FindVotes()
    {
        PositionSet votes = default;
        foreach (int position in Answered)
        {
            votes = IsVote(Replies[position]) ? votes.With(position) : votes;
        }

        return votes;
    }

    private static bool IsVote(DriveResult<RegisterView> reply) => reply is { IsOk: true, Value.IsVoting: true };
}
