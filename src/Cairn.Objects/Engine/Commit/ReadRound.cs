using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>Asks as many drives as a read needs, and asks others if one fails, does not vote, or is late.</summary>
internal sealed class ReadRound(
    Partition partition, RegisterKey key, VersionId? slot, bool withInline, StoreEngine engine)
    : DriveRound<RegisterView>(partition, engine)
{
    private readonly StoreEngine _engine = engine;
    private PositionSet _others;
    private PositionSet _late;

    // If this is set, the round waits for so many votes, and only for the straggler delay. Otherwise it waits for a read
    // quorum, up to the deadline.
    private int? Wanted { get; init; }

    /// <summary>Enough voting drives have responded.</summary>
    public bool HasVotes { get; private set; }

    /// <summary>Creates a round for the same read that waits only for the straggler delay.</summary>
    public ReadRound Again(int wanted) => new(Partition, key, slot, withInline, _engine) { Wanted = wanted };

    /// <param name="first">The drives to ask at once.</param>
    /// <param name="others">The drives that may be asked as substitutes.</param>
    public void Start(PositionSet first, PositionSet others)
    {
        _others = others;
        Ask(first);
    }

    /// <summary>
    /// Marks the outstanding drives as late, and asks one more drive for each missing vote. Call this repeatedly,
    /// because the substitutes may also be late or fail.
    /// </summary>
    public void Hedge()
    {
        PositionSet more = default;
        lock (Gate)
        {
            if (IsDecided)
            {
                return;
            }

            PositionSet late = Outstanding - _late;
            _late |= late;
            foreach (int position in late)
            {
                Partition.Drives[position].Timing.NoteLate();
            }

            int missing = CountMissing(FindVotes());
            foreach (int position in _others - Asked)
            {
                more = more.Count < missing ? more.With(position) : more;
            }
        }

        Ask(more);
    }

    protected override DriveStep Step => DriveStep.ReadRecord;

    protected override ValueTask<DriveResult<RegisterView>> CallAsync(int position) =>
        Partition.Drives[position].ReadAsync(key, slot, withInline);

    protected override bool Assess()
    {
        HasVotes = CountMissing(FindVotes()) <= 0;
        return HasVotes;
    }

    protected override PositionSet NextToAsk() => CountMissing(FindVotes() | Outstanding) > 0 ? _others : default;

    protected override bool AssessLate(TimeSpan age) => Wanted is not null;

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
