using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Primitives.Memory;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class BufferedRowsTests
{
    // A size of null is a delete.
    [Theory]
    [InlineData(1, 1)]
    [InlineData(0, null)]
    [InlineData(null, 0)]
    public void Row_that_changes_during_a_drain_stays_for_the_next_one(int? firstSize, int? secondSize)
    {
        BufferedRows rows = new();
        Add(rows, firstSize);
        List<IndexChange> drained = rows.Sort(withShards: false);
        Add(rows, secondSize);
        rows.Remove(drained);
        Assert.Equal(secondSize is null, Assert.Single(rows.Sort()).IsDelete);
        rows.Remove(rows.Sort());
        Assert.Empty(rows.Sort());
        rows.Release();
    }

    private static void Add(BufferedRows rows, int? valueSize)
    {
        IndexBatch batch = new();
        batch.Delete(IndexFamily.Heads, "key"u8.ToArray());
        if (valueSize is { } length)
        {
            batch.Put(IndexFamily.Heads, "key"u8.ToArray(), new byte[length]);
        }

        int size = LogRecord.SizeOf(batch);
        PooledBuffer<byte> record = BufferPool.Rent(size);
        LogRecord.Encode(batch, sequence: 0, record.Span[..size]);
        Assert.True(rows.TryAdd(record, size));
    }
}
