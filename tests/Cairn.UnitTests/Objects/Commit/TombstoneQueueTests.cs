using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Commit;

public sealed class TombstoneQueueTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(365)]
    public void Each_tombstone_waits_for_the_minimum_in_ballots(int daysAhead) => QuorumFixture.Run(4, async store =>
    {
        List<Ballot> exchanges = [];
        store.Engine.Tombstones.GetPeriod = () => 2 * TombstoneQueue.MinWait;
        store.Engine.Tombstones.ExchangeMarksAsync = () =>
        {
            exchanges.Add(store.Engine.Clock.Next());
            return Task.FromResult<HashSet<DriveId>>([.. store.Drives.Select(drive => drive.Id)]);
        };
        store.Engine.Clock.Observe(Ballot.At(store.Engine.Environment.Time.GetUtcNow().AddDays(daysAhead)));
        RegisterKey key = QuorumFixture.Key("gone");

        // The second tombstone arrives just before the worker takes the queue, so it has the shortest wait.
        await store.Engine.Tombstones.AddAsync(store.Engine.PartitionOf(key), key, VersionId.Null, store.Engine.Clock.Next());
        await store.DelayAsync(TombstoneQueue.MinWait - TimeSpan.FromMilliseconds(10));
        Ballot last = store.Engine.Clock.Next();
        await store.Engine.Tombstones.AddAsync(store.Engine.PartitionOf(key), key, VersionId.Null, last);
        await store.DelayAsync(TimeSpan.FromSeconds(5));

        Assert.InRange(Assert.Single(exchanges).Time - last.Time, TombstoneQueue.MinWait, 1.1 * TombstoneQueue.MinWait);
    }, seeds: 1);
}
