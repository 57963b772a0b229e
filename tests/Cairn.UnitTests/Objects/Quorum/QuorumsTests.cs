using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Xunit;

namespace Cairn.UnitTests.Objects.Quorum;

/// <summary>Examines every set of positions, for changes between codes of up to eight shards and for 12+4.</summary>
public sealed class QuorumsTests
{
    private static readonly ErasureCode[] Codes =
    [
        .. from width in Enumerable.Range(1, 8)
           from parity in Enumerable.Range(0, (width / 2) + 1)
           select new ErasureCode((byte)(width - parity), (byte)parity),
    ];

    // Two quorums are disjoint exactly if one of them lies in the complement of the other.
    [Fact]
    public void A_write_quorum_overlaps_every_quorum_of_its_own_stage_and_of_the_neighboring_stages() =>
        ForEachSet((writer, other, set, rest) =>
            !writer.CanWrite(set) || !(other.CanRead(rest) || other.CanWrite(rest)));

    [Fact]
    public void No_stage_rules_out_a_value_that_a_neighboring_stage_has_chosen_with_its_own_quorum() =>
        ForEachSet((writer, other, set, _) => !writer.CanWrite(set) || other.MayHaveChosen(set, 0));

    [Fact]
    public void A_value_that_a_read_quorum_lacks_is_ruled_out() =>
        ForEachSet((reader, _, set, rest) => !reader.CanRead(set) || !reader.MayHaveChosen(rest, 0));

    [Fact]
    public void One_more_position_reduces_the_number_of_missing_positions_by_at_most_one() =>
        ForEachSet((quorums, _, set, rest) =>
        {
            PositionSet more = set | new PositionSet(rest.Bits & ~(rest.Bits - Math.Min(rest.Bits, 1)));
            return quorums.CountMissingToRead(set) - quorums.CountMissingToRead(more) is 0 or 1
                && quorums.CountMissingToWrite(set) - quorums.CountMissingToWrite(more) is 0 or 1;
        });

    [Fact]
    public void Without_the_joint_stage_a_read_could_miss_a_write()
    {
        Quorums[] stages = StagesOf(new ErasureCode(2, 2), new ErasureCode(4, 4));
        Assert.True(stages[0].CanWrite(PositionSet.First(3)));
        Assert.True(stages[2].CanRead(PositionSet.First(8) - PositionSet.First(3)));
    }

    [Fact]
    public void Data_needs_its_holders_in_addition_to_a_write_quorum()
    {
        Quorums old = StagesOf(new ErasureCode(1, 0), new ErasureCode(2, 2))[0];
        Assert.False(old.CanWrite(PositionSet.First(2), leastHolders: 3));
        Assert.False(old.MayHaveChosen(PositionSet.First(2), leastHolders: 3));
        Assert.True(old.CanWrite(PositionSet.First(3), leastHolders: 3));
        Assert.False(old.CanWrite(PositionSet.First(4).Without(0), leastHolders: 3));
    }

    private static Quorums[] StagesOf(ErasureCode from, ErasureCode to) =>
        [new([QuorumRule.Of(from)]), new([QuorumRule.Of(from), QuorumRule.Of(to)]), new([QuorumRule.Of(to)])];

    // The rule gets the quorums of two stages that can be active together, a set of positions, and its complement.
    private static void ForEachSet(Func<Quorums, Quorums, PositionSet, PositionSet, bool> holds)
    {
        var changes = from first in Codes from last in Codes where first.Total <= last.Total select (first, last);
        foreach ((ErasureCode first, ErasureCode last) in changes.Append((new(2, 2), new(12, 4))))
        {
            Quorums[] stages = StagesOf(first, last);
            PositionSet all = PositionSet.First(last.Total);
            foreach ((int one, int other) in new[] { (0, 0), (0, 1), (1, 0), (1, 1), (1, 2), (2, 1), (2, 2) })
            {
                for (uint bits = 0; bits <= all.Bits; bits++)
                {
                    if (!holds(stages[one], stages[other], new PositionSet(bits), all - new PositionSet(bits)))
                    {
                        Assert.Fail($"The rule fails for {first} to {last}, stages {one} and {other}, set {bits:b}.");
                    }
                }
            }
        }
    }
}
