using Cairn.Drives.Registers;
using Cairn.Drives.Shards;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Data;

/// <summary>Counts the reads of shard files that a request costs four slow drives with 2+2 shards.</summary>
public sealed class ColdReadTests
{
    private static readonly RegisterKey Key = QuorumFixture.Key("a");

    [Theory]
    [InlineData(256 << 10, 0, 256 << 10, 2, 4)]
    [InlineData(1 << 20, 0, 1 << 20, 2, 16)]
    [InlineData(16 << 20, 0, 16 << 20, 2, 256)]
    [InlineData(2 << 20, 0, 100, 1, 1)]
    [InlineData(2 << 20, 1_000_000, 100, 1, 1)]
    [InlineData(2 << 20, 1000, 1 << 20, 2, 18)]
    public void Get_reads_its_stripes_in_windows(int size, int offset, int length, int reads, int chunks) =>
        Run(size, reads, chunks, (store, _) => DataStoreTests.GetAsync(store, Key, offset, length));

    [Fact]
    public void Restore_reads_each_source_once() => Run(2 << 20, reads: 2, chunks: 32, async (store, piece) =>
    {
        Partition partition = store.Engine.PartitionOf(Key);
        store.LoseFile(Array.IndexOf(store.Drives, store.DrivesOf(Key)[0]), piece.Id);
        var value = (await store.Quorum.ReadAsync(Key, null, withInline: false, default)).Value!.Current!;
        await new ShardRestorer(store.Engine).ReplaceAsync(partition, Key, value, piece, partition.Drives[0].Members[0], default);
    });

    private static void Run(int size, int reads, int chunks, Func<QuorumFixture, DataPiece, Task> request) =>
        QuorumFixture.Run(4, async store =>
        {
            DataPiece piece = await DataStoreTests.PutAsync(store, Key, new byte[size]);
            Assert.Equal(piece.Id.GroupByTime(), piece.Id);
            await store.SettleAsync();
            List<(long Offset, int Length)>[] logs = [[], [], [], []];
            for (int drive = 0; drive < logs.Length; drive++)
            {
                // A drive that responds almost at once causes no hedge.
                SimDisk disk = store.DiskOf(drive);
                disk.Faults.Slowness = 0.01;
                disk.Names.Find(ShardFiles.PathOf(piece.Id))!.DeviceReads = logs[drive];
            }

            await request(store, piece);
            await store.SettleAsync();
            Assert.Equal(reads, logs.Sum(log => log.Count));
            Assert.Equal(chunks, logs.Sum(log => log.Sum(read => read.Length)) / ShardLayout.FrameSize);
        }, seeds: 1);
}
