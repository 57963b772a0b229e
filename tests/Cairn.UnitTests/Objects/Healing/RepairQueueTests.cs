using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Healing;

public sealed class RepairQueueTests
{
    // Regression: every read of a version that could not be repaired queued it again, and between attempts the store
    // counted as whole.
    [Fact]
    public void What_could_not_be_repaired_waits_once_and_counts()
    {
        RepairQueue queue = new();
        RepairTicket ticket = new(QuorumFixture.Key("k"), VersionId.Null);
        queue.Add(ticket);
        Assert.True(queue.TryTake(out _));
        Assert.Equal(1, queue.Fail(ticket));
        queue.Add(ticket);
        Assert.False(queue.TryTake(out _));
        Assert.Equal(1, queue.Count);

        queue.Retry(ticket);
        Assert.True(queue.TryTake(out _));
        queue.End(ticket);
        Assert.Equal(0, queue.Count);
        queue.Add(ticket);
        Assert.True(queue.IsReady);
    }

    // A disk that reads nothing any more fails all repairs of what is on it.
    [Fact]
    public void What_cannot_be_repaired_leaves_room_for_what_can()
    {
        RepairQueue queue = new();
        int last = 1;
        for (int number = 0; last > 0; number++)
        {
            RepairTicket ticket = new(QuorumFixture.Key("bad" + number), VersionId.Null);
            queue.Add(ticket);
            Assert.True(queue.TryTake(out _));
            last = queue.Fail(ticket);
        }

        Assert.Equal(10_000, queue.Count);
        queue.Add(new RepairTicket(QuorumFixture.Key("good"), VersionId.Null));
        Assert.True(queue.TryTake(out _));
    }
}
