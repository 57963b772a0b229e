using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class ShardCeilingTests
{
    [Fact]
    public async Task The_bound_is_unknown_until_a_drain_has_the_newest_ID()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        IndexBatch batch = new();
        batch.Put(IndexFamily.Shards, Key(500), new byte[1]);
        await fixture.Index.WriteAsync(batch);
        await fixture.CloseAsync();
        RocksDbHandle handle = fixture.OpenHandle();
        ShardCeiling ceiling = new(handle);

        ceiling.Raise([Put(499)]);
        bool isKnownEarly = ceiling.IsAbove(Key(900));
        ceiling.Raise([Put(600)]);
        ceiling.Raise([Put(100)]);
        handle.BeginClose();

        Assert.False(isKnownEarly);
        Assert.False(ceiling.IsAbove(Key(600)));
        Assert.True(ceiling.IsAbove(Key(601)));
        Assert.False(ceiling.IsAbove(Key(ulong.MaxValue)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Every_row_is_found_whatever_the_order_of_its_clock(int seed)
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        Random random = new(seed);
        List<byte[]> written = [];
        for (int step = 0; step < 200; step++)
        {
            // The clock advances, but it steps back at each reopening, and some IDs come from far in the future.
            ulong clock = random.Next(20) == 0 ? ulong.MaxValue - (ulong)step : (ulong)(1000 + (step % 70 * 10) + random.Next(30));
            written.Add(ShardRow.Key(new DataId(clock, (ulong)step)));
            IndexBatch batch = new();
            batch.Put(IndexFamily.Shards, written[^1], new byte[8 << 10]);
            await fixture.Index.WriteAsync(batch);
            if (step % 70 == 69)
            {
                await fixture.ReopenAsync();
            }

            Assert.NotNull(await fixture.Index.GetAsync(IndexFamily.Shards, written[random.Next(written.Count)]));
        }
    }

    private static byte[] Key(ulong clock) => ShardRow.Key(new DataId(clock, 7));

    private static IndexChange Put(ulong clock) => new(IndexFamily.Shards, Key(clock), new byte[1], false);
}
