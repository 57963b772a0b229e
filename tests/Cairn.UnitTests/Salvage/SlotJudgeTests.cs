using Cairn.Drives.Registers;
using Cairn.Objects.Layout;
using Cairn.Objects.Salvage;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Salvage;

/// <summary>The standing of the values of one slot under 2+2. A value is named by the time of its birth.</summary>
public sealed class SlotJudgeTests
{
    private static readonly RegisterEntry Old = Committed(10);
    private static readonly RegisterEntry Pending = Committed(20) with { IsCommitted = false };

    [Fact]
    public void One_commit_proves_an_overwrite_or_a_delete()
    {
        Assert.Equal("20 Current, 10 Deleted", Judge(Drive(0, Old, Pending), Drive(1, Committed(20))));
        Assert.Equal("10 Deleted", Judge(Drive(0, Old), Drive(1, Committed(20) with { IsRemoved = true })));
    }

    [Fact]
    public void An_open_write_leaves_its_predecessor_undecided_too()
    {
        Assert.Equal("20 Undecided, 10 Undecided", Judge(Drive(0, Old, Pending), Drive(1, Old, Pending)));
        Assert.Equal("10 Undecided", Judge(Drive(0, Old, Pending with { IsRemoved = true }), Drive(1, Old)));
    }

    [Fact]
    public void An_open_change_of_the_same_version_leaves_it_current() =>
        Assert.Equal("10 Current", Judge(Drive(0, Old, Pending with { Birth = Old.Birth }), Drive(1, Old)));

    [Fact]
    public void Copies_of_a_drive_count_once()
    {
        SlotWitness[] three = [Drive(0, Pending), Drive(1, Pending), Drive(2, Pending)];
        Assert.Equal("20 Current", Judge([.. three, Drive(3, Pending)]));
        Assert.Equal("20 Undecided", Judge([.. three, .. three]));
    }

    [Fact]
    public void Only_drives_that_outlived_a_write_can_rule_it_out()
    {
        SlotWitness[] two = [Drive(0, Old, Pending), Drive(1, Old)];
        Assert.Equal("20 Deleted, 10 Current", Judge([.. two, Drive(2, Old)]));
        Assert.Equal("20 Undecided, 10 Undecided", Judge([.. two, Drive(2, Old) with { Highest = At(10) }]));
    }

    [Fact]
    public void A_drive_that_missed_a_write_does_not_put_it_in_doubt() =>
        Assert.Equal("10 Current", Judge(Drive(0, Old), Drive(1, Old), Drive(2) with { Forgotten = At(50) }));

    [Fact]
    public void A_value_whose_tombstone_may_have_been_purged_is_undecided()
    {
        SlotWitness snapshot = Drive(0, Old) with { Highest = At(15) };
        Assert.Equal("10 Undecided", Judge(snapshot, Drive(1) with { Forgotten = At(20) }));
        Assert.Equal("10 Undecided", Judge(snapshot, Drive(1) with { Epoch = 1 }));
        Assert.Equal(
            "10 Undecided", Judge(snapshot, Drive(1) with { Highest = Ballot.At(Old.Birth.Time.AddHours(1)) }));
        Assert.Equal("10 Undecided", Judge(Drive(0, Old), Drive(1), Drive(2)));
        Assert.Equal("10 Undecided", Judge(snapshot with { Vote = null, IsOutdated = true }));
    }

    [Fact]
    public void An_outdated_drive_does_not_outvote_the_store() => Assert.Equal(
        "20 Undecided, 10 Undecided",
        Judge(Drive(0, Committed(20)) with { Vote = null, IsOutdated = true }, Drive(1, Old), Drive(2, Old)));

    private static Ballot At(ulong time) => new(time, 0);

    private static RegisterEntry Committed(ulong time) =>
        new() { Slot = VersionId.Null, Birth = At(time), Ballot = At(time), IsCommitted = true };

    private static SlotWitness Drive(int position, params RegisterEntry[] entries) =>
        new(entries) { Vote = position, Highest = At(100) };

    private static string Judge(params SlotWitness[] drives) => string.Join(
        ", ",
        new SlotJudge(drives, [new QuorumRule(4, 3)]).Judge()
            .Select(value => $"{value.Entry.Birth.Clock} {value.Standing}"));
}
