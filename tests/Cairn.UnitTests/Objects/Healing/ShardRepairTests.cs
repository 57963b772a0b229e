using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Drives.Shards;
using Cairn.Objects;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Data;
using Xunit;

namespace Cairn.UnitTests.Objects.Healing;

/// <summary>Shard files that are damaged or cannot be read, on four drives with two of parity. A repair takes nothing away.</summary>
public sealed class ShardRepairTests
{
    private const int Size = 2_000_000;

    private static readonly RegisterKey Key = QuorumFixture.Key("data");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Damaged_shard_is_replaced(bool isUnreadable) => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        DataId data = await PutAsync(store);
        store.SpoilChunk(3, data, 5, isUnreadable);
        store.Engine.Repairs.Add(new RepairTicket(Key, VersionId.Null));
        await store.DelayAsync(TimeSpan.FromSeconds(5));
        Assert.Equal(1, healer.GetStatus().Repaired);
        Assert.Equal(DriveFault.None, await ReadAsync(store, 3, data));
        Assert.Equal(ShardFiles.PathOf(data), Assert.Single(store.ShardFilesOn(3)));
    });

    // The other chunks of the damaged shard are good, and may be what a second loss makes necessary.
    [Theory]
    [InlineData("Write", DriveFault.Io)]
    [InlineData("Write", DriveFault.Full)]
    [InlineData("Seal", DriveFault.Io)]
    public void Damaged_shard_stays_until_its_replacement_is_there(string failing, DriveFault fault) =>
        QuorumFixture.Run(4, async store =>
        {
            Healer healer = new(store.Engine, new HealOptions());
            DataId data = await PutAsync(store);
            store.SpoilChunk(3, data, 5);
            store.Drives[3].Refuse = operation => operation == failing ? fault : DriveFault.None;
            store.Engine.Repairs.Add(new RepairTicket(Key, VersionId.Null));
            await store.DelayAsync(TimeSpan.FromSeconds(5));
            Assert.Equal(0, healer.GetStatus().Repaired);
            Assert.Equal(DriveFault.None, await ReadAsync(store, 3, data, chunk: 0));
            Assert.Equal(DriveFault.Corrupt, await ReadAsync(store, 3, data, chunk: 5));
            Assert.Equal(ShardFiles.PathOf(data), Assert.Single(store.ShardFilesOn(3)));
        });

    [Fact]
    public void A_replacement_that_changes_on_its_way_to_the_drive_is_not_stored() => QuorumFixture.Run(4, async store =>
    {
        DataId data = await PutAsync(store);
        store.SpoilChunk(3, data, 5);
        store.Drives[3].AltersShards = true;
        Partition partition = store.Engine.PartitionOf(Key);
        DriveReplica drive = partition.Drives.SelectMany(replica => replica.Members).Single(each => each.Id == store.Drives[3].Id);
        DataPiece piece = new(data, Size, store.Engine.Layout.Standard);
        RegisterValue value = (await store.Quorum.ReadAsync(Key, null, withInline: false, default)).Value!.Current!;
        await Assert.ThrowsAsync<BufferCorruptedException>(() => new ShardRestorer(store.Engine)
            .ReplaceAsync(partition, Key, value, piece, drive, TestContext.Current.CancellationToken).AsTask());
        Assert.Equal(DriveFault.Corrupt, await ReadAsync(store, 3, data, chunk: 5));
    });

    // Each chunk is good on two drives at least: nothing is lost, though more shards are damaged than parity covers.
    [Fact]
    public void Shards_that_are_damaged_in_different_places_restore_each_other() => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        DataId data = await PutAsync(store);
        store.SpoilChunk(0, data, 1);
        store.SpoilChunk(1, data, 5);
        store.SpoilChunk(2, data, 9, isUnreadable: true);
        store.SpoilChunk(3, data, 13);
        store.Engine.Repairs.Add(new RepairTicket(Key, VersionId.Null));
        await store.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(4, healer.GetStatus().Repaired);
        for (int drive = 0; drive < 4; drive++)
        {
            Assert.Equal(DriveFault.None, await ReadAsync(store, drive, data));
        }
    });

    private static async Task<DataId> PutAsync(QuorumFixture store)
    {
        byte[] content = new byte[Size];
        new Random(Size).NextBytes(content);
        using MemoryBody body = new(content);
        ObjectResult<StagedData> staged = await store.Engine.Data.StageAsync(Key, StorageClasses.Standard, seal: null, body, default);
        RegisterDraft draft = new()
        {
            Slot = VersionId.Null,
            Body = PlainRecords.Encode("value", staged.Value!.Piece),
            Staged = staged.Value,
        };
        Assert.True((await store.Quorum.WriteAsync(Key, draft, default)).IsOk);
        await store.SettleAsync();
        return staged.Value.Piece.Id;
    }

    /// <summary>The first fault of reading a shard, or one chunk of it.</summary>
    private static async Task<DriveFault> ReadAsync(QuorumFixture store, int drive, DataId data, int? chunk = null)
    {
        DriveResult<IShardReader> opened = await store.Drives[drive].Inner.OpenShardAsync(data, default);
        if (!opened.IsOk)
        {
            return opened.Fault;
        }

        await using IShardReader reader = opened.Value;
        byte[] buffer = new byte[chunk is null ? reader.Length : 100];
        return (await reader.ReadAsync((chunk ?? 0) * ShardLayout.ChunkSize, buffer, default)).Fault;
    }
}
