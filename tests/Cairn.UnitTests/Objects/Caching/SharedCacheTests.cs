using Cairn.Objects.Buckets;
using Cairn.Objects.Caching;
using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Xunit;

namespace Cairn.UnitTests.Objects.Caching;

/// <remarks>Method: the one interleaving that matters, a change between a reader's read and its offer.</remarks>
public sealed class SharedCacheTests
{
    private static readonly BucketDescription Bucket = new()
    {
        Name = "bucket",
        Id = new BucketId(1),
        Created = DateTimeOffset.UnixEpoch,
    };

    [Fact]
    public void A_reader_overtaken_by_a_change_does_not_bring_the_old_settings_back()
    {
        SharedCache<BucketDescription> cache = NewCache(new World(1).Root);
        (long Changes, long Read) mark = cache.GetMark();
        cache.Forget(Bucket.Name);
        cache.Offer(Bucket.Name, Bucket, mark);

        Assert.False(cache.TryGet(Bucket.Name, out _, out _));
    }

    [Fact]
    public void What_was_read_after_the_last_change_is_kept_until_the_next()
    {
        SharedCache<BucketDescription> cache = NewCache(new World(1).Root);
        cache.Forget(Bucket.Name);
        cache.Offer(Bucket.Name, Bucket, cache.GetMark());

        Assert.True(cache.TryGet(Bucket.Name, out BucketDescription? found, out _));
        Assert.Same(Bucket, found);
        cache.Forget(Bucket.Name);
        Assert.False(cache.TryGet(Bucket.Name, out _, out _));
    }

    [Fact]
    public void With_other_nodes_nothing_is_given_out_longer_than_the_lease_after_its_read_began()
    {
        World world = new(1);
        world.Run(async () =>
        {
            SharedCache<BucketDescription> cache = NewCache(world.Root, new Deaf());
            (long Changes, long Read) mark = cache.GetMark();
            await world.DelayAsync(TimeSpan.FromSeconds(1.5));
            cache.Offer(Bucket.Name, Bucket, mark);
            Assert.True(cache.TryGet(Bucket.Name, out _, out _));
            await world.DelayAsync(TimeSpan.FromSeconds(0.6));
            Assert.False(cache.TryGet(Bucket.Name, out _, out _));
        });
    }

    [Fact]
    public void A_record_in_use_is_read_again_once_before_it_expires()
    {
        World world = new(1);
        world.Run(async () =>
        {
            SharedCache<BucketDescription> cache = NewCache(world.Root, new Deaf());
            cache.Offer(Bucket.Name, Bucket, cache.GetMark());
            Assert.True(cache.TryGet(Bucket.Name, out _, out bool isAging) && !isAging);
            await world.DelayAsync(TimeSpan.FromSeconds(1.5));
            Assert.True(cache.TryGet(Bucket.Name, out _, out isAging) && isAging);
            Assert.True(cache.TryGet(Bucket.Name, out _, out isAging) && !isAging);
            int reads = 0;
            cache.Renew(() =>
            {
                reads++;
                cache.Offer(Bucket.Name, Bucket, cache.GetMark());
                throw new InvalidOperationException("Nobody waits for this read.");
            });
            await world.DelayAsync(TimeSpan.FromSeconds(0.6));
            Assert.True(cache.TryGet(Bucket.Name, out _, out isAging) && !isAging);
            Assert.Equal(1, reads);
        });
    }

    [Fact]
    public void A_change_is_answered_when_a_node_that_did_not_confirm_has_forgotten_by_itself()
    {
        World world = new(1);
        world.Run(async () =>
        {
            SharedCache<BucketDescription> other = NewCache(world.Root, new Deaf());
            other.Offer(Bucket.Name, Bucket, other.GetMark());
            await NewCache(world.Root, new Deaf()).AnnounceAsync(Bucket.Name);
            Assert.False(other.TryGet(Bucket.Name, out _, out _));
        });
    }

    [Fact]
    public void Memory_is_bounded()
    {
        SharedCache<BucketDescription> cache = NewCache(new World(1).Root, sizeOf: 1 << 20);
        for (int number = 0; number < 200; number++)
        {
            cache.Offer($"bucket{number}", Bucket, cache.GetMark());
        }

        Assert.InRange(Enumerable.Range(0, 200).Count(number => cache.TryGet($"bucket{number}", out _, out _)), 1, 64);
        Assert.True(cache.TryGet("bucket199", out _, out _));
    }

    private static SharedCache<BucketDescription> NewCache(SimProcess process, ICachePeers? peers = null, int sizeOf = 1) =>
        new(new StoreEnvironment(process.Time, process.Entropy, process.Work), peers, "", _ => sizeOf);

    /// <summary>Nodes that are away.</summary>
    private sealed class Deaf : ICachePeers
    {
        public ValueTask<bool> TryForgetAsync(string record, CancellationToken cancellationToken) => ValueTask.FromResult(false);
    }
}
