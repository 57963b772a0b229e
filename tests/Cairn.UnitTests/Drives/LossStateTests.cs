using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class LossStateTests
{
    private static readonly Ballot Repair = new(100, 1);
    private static readonly RegisterKey Key = DriveFixture.Key("m");

    private static readonly LostRange Heads =
        new(new IndexRange(IndexFamily.Heads, DriveFixture.Key("c").Encoded, DriveFixture.Key("t").Encoded), Repair);

    [Fact]
    public void An_older_release_takes_a_drive_with_lost_ranges_for_recovering()
    {
        byte[] row = SystemRow.EncodeIdentity(new DriveId(Guid.Empty), isRecovering: false, hasLostRanges: true);

        Assert.False(SystemRow.DecodeIdentity(row).IsRecovering);
        Assert.Equal(1, row[1] & 1);
    }

    [Fact]
    public void A_confirmed_head_is_in_doubt_again_after_an_older_release_wrote_it_or_after_another_repair()
    {
        LossState loss = new() { Ranges = LossRow.Decode(LossRow.Encode([Heads])) };
        RegisterHead confirmed = RegisterHead.Decode(Key.Encoded.Span, RegisterHead.Empty.Examine(Repair).Encode(Key.Encoded.Span));

        Assert.Null(loss.FindDoubt(Key, confirmed));
        Assert.Null(loss.FindDoubt(DriveFixture.Key("t"), head: null));
        Assert.Equal(Repair, loss.FindDoubt(DriveFixture.Key("c"), head: null));
        Assert.Equal(Repair, loss.FindDoubt(Key, confirmed with { IsExamined = false }));
        loss.Ranges = [Heads, Heads with { Ballot = Repair.Next }];
        Assert.Equal(Repair.Next, loss.FindDoubt(Key, confirmed));
    }

    [Fact]
    public void Lost_versions_put_their_register_in_doubt_but_not_its_absence()
    {
        IndexRange versions = new(IndexFamily.Versions, VersionRow.Key(Key, new Ballot(9, 9)), VersionRow.Key(Key, new Ballot(3, 3)));
        LossState loss = new() { Ranges = [new LostRange(versions, Repair)] };

        Assert.Equal(Repair, loss.FindDoubt(Key, RegisterHead.Empty));
        Assert.Null(loss.FindDoubt(Key, head: null));
        Assert.Null(loss.FindDoubt(DriveFixture.Key("m2"), RegisterHead.Empty));
    }
}
