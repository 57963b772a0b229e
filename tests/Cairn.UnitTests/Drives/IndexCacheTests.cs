using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class IndexCacheTests
{
    private const int Smallest = 1000;

    [Theory]
    [InlineData(1_000_000, 35_000, 40_000)]
    [InlineData(20_000, 20_000, 20_000)]
    public async Task Cache_grows_with_the_open_indexes_up_to_its_limit(int limit, int low, int high)
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        IndexBatch batch = new();
        batch.Put(IndexFamily.Heads, "a"u8.ToArray(), new byte[1_000_000]);
        await fixture.Index.WriteAsync(batch);
        await fixture.CloseAsync();

        using RocksDbEnvironment environment = new(new RocksDbSizes { CacheBytes = Smallest, MaxCacheBytes = limit });
        RocksDbHandle handle = RocksDbHandle.Open(new RocksDbSettings { Environment = environment, Path = fixture.Folder }, h => h.Close());
        long afterOpening = environment.CacheCapacityBytes;
        batch.Clear();
        batch.Put(IndexFamily.Heads, "b"u8.ToArray(), new byte[1_000_000]);
        handle.Write(new WriteBatchEncoder(handle.FamilyIds()).Encode(batch.Changes).Span);
        handle.Flush();
        long afterFlush = environment.CacheCapacityBytes;
        handle.BeginClose();

        Assert.InRange(afterOpening, low, high);
        Assert.InRange(afterFlush, Math.Min(2 * low, limit), Math.Min(2 * high, limit));
        Assert.Equal(Smallest, environment.CacheCapacityBytes);
    }
}
