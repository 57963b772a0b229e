using System.Globalization;
using System.Text;
using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>Lookups on a fast device bypass the block cache, but the block index of a table file must return to it.</summary>
public sealed class RocksDbCachingTests
{
    private const int Rows = 3000;
    private const int Lookups = 100;

    // Each row fills a block, and the keys differ only at their ends, so the block index holds all of them in full.
    private const int KeyBytes = 1000;
    private const int ValueBytes = 4000;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Lookups_do_not_read_an_evicted_block_index_each_time(bool isBatched)
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        byte[][] keys = [.. Enumerable.Range(0, Rows).Select(row => Encoding.ASCII.GetBytes($"{row:D4}".PadLeft(KeyBytes, 'k')))];
        IndexBatch batch = new();
        Array.ForEach(keys, key => batch.Put(IndexFamily.Heads, key, new byte[ValueBytes]));
        await fixture.Index.WriteAsync(batch);
        await fixture.CloseAsync();

        // The block indexes of level 0 are never evicted.
        RocksDbHandle handle = fixture.OpenHandle();
        handle.Compact(IndexFamily.Heads);
        handle.BeginClose();
        await fixture.ReopenAsync();
        fixture.EmptyCache(capacityBytes: 256 << 20);

        long readBytes = 0;
        foreach (byte[] key in keys[..Lookups])
        {
            long before = CountBytesReadByThread();
            Task lookup = isBatched
                ? fixture.Index.GetManyAsync(IndexFamily.Heads, [key]).AsTask()
                : fixture.Index.GetAsync(IndexFamily.Heads, key).AsTask();
            readBytes += CountBytesReadByThread() - before;
            await lookup;
        }

        const long IndexBytes = Rows * KeyBytes;
        Assert.InRange(readBytes, IndexBytes, 3 * IndexBytes);
    }

    [Fact]
    public async Task Lookups_that_bypass_the_cache_read_a_block_of_rows_once_each()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        IndexBatch batch = new();
        batch.Put(IndexFamily.Heads, "key"u8.ToArray(), new byte[ValueBytes]);
        await fixture.Index.WriteAsync(batch);
        await fixture.CloseAsync();

        RocksDbHandle handle = fixture.OpenHandle();
        long before = CountBytesReadByThread();
        for (int lookup = 0; lookup < Lookups; lookup++)
        {
            handle.TryGet(IndexFamily.Heads, "key"u8, BlockUse.NotKept, out _);
        }

        long readBytes = CountBytesReadByThread() - before;
        handle.BeginClose();
        Assert.InRange(readBytes, Lookups * ValueBytes, Lookups * ValueBytes * 3 / 2);
    }

    // The first line is "rchar: N".
    private static long CountBytesReadByThread() =>
        long.Parse(File.ReadLines("/proc/thread-self/io").First().Split(' ')[1], CultureInfo.InvariantCulture);
}
