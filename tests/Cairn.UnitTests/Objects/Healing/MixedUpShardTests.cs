using System.Buffers;
using System.IO.Pipelines;
using Cairn.Drives.Index;
using Cairn.Drives.Shards;
using Cairn.Objects.Checks;
using Cairn.Objects.Encryption;
using Cairn.Objects.Healing;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Xunit;
using static Cairn.UnitTests.Objects.Healing.ContentCheckTests;

namespace Cairn.UnitTests.Objects.Healing;

/// <summary>Drives of a store with the code 2+2 hold each other's shards. Old shards are those without a proof.</summary>
public sealed class MixedUpShardTests
{
    private const int Size = 400_001;

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 2)]
    [InlineData(2, 3)]
    [InlineData(3, 0)]
    public void Files_and_packs_of_a_neighbor_are_never_read_and_are_replaced(int from, int to) => Run(async fixture =>
    {
        Dictionary<VersionId, byte[]> versions = await FillAsync(fixture);
        List<string> right = DiskShards.Describe(fixture.Disks);
        await fixture.ReopenAsync(() => DiskShards.Copy(fixture.Disks[from], fixture.Disks[to]));
        await ExpectAsync(fixture, versions);
        await ExpectRepairAsync(fixture, right);
    });

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 2)]
    [InlineData(2, 3)]
    [InlineData(3, 0)]
    public void A_whole_chunk_of_a_neighbor_is_not_served_to_a_range_within_it(int from, int to) => Run(async fixture =>
    {
        byte[] bytes = StoreFixture.Bytes(Size);
        await PutAsync(fixture, RequestOf(null), bytes);
        DiskShards.CopyFiles(
            fixture.Disks[from], fixture.Disks[to], ShardLayout.HeaderSize + ShardLayout.FrameSize, ShardLayout.FrameSize);
        const int Start = (3 * ShardLayout.ChunkSize) - 10;
        await using ObjectReader reader = (await fixture.Store.OpenAsync(StoreFixture.Bucket, "a", null, default)).Value!;
        Pipe pipe = new();
        await reader.CopyToAsync(pipe.Writer, Start, 20, default);
        Assert.True(pipe.Reader.TryRead(out ReadResult read));
        Assert.Equal(bytes[Start..(Start + 20)], read.Buffer.ToArray());
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Shards_at_former_positions_serve_under_their_own_index_and_are_replaced(bool isOld) => Run(async fixture =>
    {
        Dictionary<VersionId, byte[]> versions = await FillAsync(fixture);
        List<string> right = DiskShards.Describe(fixture.Disks);
        await fixture.ReopenAsync(() =>
        {
            Age(fixture, isOld);
            DiskShards.Swap(fixture.Disks[0], fixture.Disks[1]);
            DiskShards.Swap(fixture.Disks[1], fixture.Disks[2]);
        });

        // New tags give the entries the present positions, but bring no shards.
        foreach (VersionId version in versions.Keys.Skip(1))
        {
            Assert.True((await fixture.Store.SetTagsAsync(StoreFixture.Bucket, "a", version, [new("k", "v")], null, default)).IsOk);
        }

        await ExpectAsync(fixture, versions);
        await ExpectRepairAsync(fixture, right);
        await ExpectAsync(fixture, versions);
    });

    [Theory]
    [InlineData(null, 0)]
    [InlineData(null, 1)]
    [InlineData(EncryptionKind.SseS3, 2)]
    [InlineData(EncryptionKind.SseS3, 3)]
    public void Two_right_old_shards_repair_a_version(EncryptionKind? kind, int first) => Run(async fixture =>
    {
        await FillAsync(fixture, kind);
        List<string> right = DiskShards.Describe(fixture.Disks);
        await fixture.ReopenAsync(() =>
        {
            Age(fixture);
            DiskShards.Copy(fixture.Disks[first], fixture.Disks[(first + 1) % 4]);
            DiskShards.Copy(fixture.Disks[(first + 2) % 4], fixture.Disks[(first + 3) % 4]);
        });
        await ExpectRepairAsync(fixture, right);
    });

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Only_a_majority_repairs_a_version_whose_etag_is_no_md5(int wrong, bool isRepaired) => Run(async fixture =>
    {
        await PutAsync(fixture, Foreign(fixture, 1), StoreFixture.Bytes(Size));
        List<string> right = DiskShards.Describe(fixture.Disks);
        await fixture.ReopenAsync(() =>
        {
            Age(fixture);
            for (int drive = 0; drive < wrong; drive++)
            {
                DiskShards.Copy(fixture.Disks[drive + 2], fixture.Disks[drive]);
            }
        });
        List<string> mixed = DiskShards.Describe(fixture.Disks);

        Assert.Equal(isRepaired, (await CheckAsync(fixture)).IsWhole);
        Assert.Equal(isRepaired ? right : mixed, DiskShards.Describe(fixture.Disks));
        Assert.Equal(isRepaired ? 0 : 1, (await fixture.Store.Lost.ReadNamesAsync(10, default)).Count);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_rebuild_does_not_spread_a_wrong_old_shard(int wrong) => Run(async fixture =>
    {
        await PutAsync(fixture, RequestOf(null), StoreFixture.Bytes(Size));
        List<string> right = DiskShards.Describe(fixture.Disks);
        await fixture.ReopenAsync(() => MixUpAndLose(fixture, wrong));
        Assert.True((await HealAsync(fixture)).IsWhole);
        Assert.Equal(right, DiskShards.Describe(fixture.Disks));
    });

    [Fact]
    public void A_rebuild_lists_a_version_whose_right_shards_are_unknown() => Run(async fixture =>
    {
        await PutAsync(fixture, RequestOf(EncryptionKind.SseC), StoreFixture.Bytes(Size));
        await fixture.ReopenAsync(() => MixUpAndLose(fixture, 0));
        List<string> mixed = DiskShards.Describe(fixture.Disks.Take(3));
        Assert.False((await HealAsync(fixture)).IsWhole);
        Assert.Equal(mixed, DiskShards.Describe(fixture.Disks.Take(3)));
        Assert.Empty(DiskShards.FindFiles(fixture.Disks[3]));
        Assert.Equal(LossKind.Corrupt, Assert.Single((await fixture.Store.Lost.ListAsync(null, 10, default)).Versions).Kind);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_read_for_a_copy_does_not_spread_a_wrong_old_shard(int wrong) => Run(async fixture =>
    {
        byte[] bytes = StoreFixture.Bytes(Size);
        await PutAsync(fixture, RequestOf(null), bytes);
        await fixture.ReopenAsync(() => MixUpAndLose(fixture, wrong));
        await using ObjectReader reader = (await fixture.Store.OpenAsync(StoreFixture.Bucket, "a", null, default)).Value!;
        reader.CheckReads();
        Pipe pipe = new(new PipeOptions(pauseWriterThreshold: 0));
        await reader.CopyToAsync(pipe.Writer, 0, Size, default);
        Assert.True(pipe.Reader.TryRead(out ReadResult read));
        Assert.Equal(bytes, read.Buffer.ToArray());
    });

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(0, true)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    public void A_backup_compares_old_inline_shards(int wrong, bool arePositionsUnknown) => Run(async fixture =>
    {
        byte[] bytes = StoreFixture.Bytes(3_001);
        VersionId version = (await PutAsync(fixture, RequestOf(null), bytes)).Version;
        await fixture.ReopenAsync(() =>
        {
            MixUpAndLose(fixture, wrong);
            fixture.Disks.Where(_ => arePositionsUnknown).ToList().ForEach(DiskShards.DropReferrers);
        });

        List<byte> saved = [];
        BucketId bucket = (await fixture.Store.GetBucketAsync(StoreFixture.Bucket, default)).Value!.Id;
        await fixture.Store.Exact.ReadAsync(bucket, "a", version, TakeAsync, default);
        Assert.Equal(bytes, saved);

        Task TakeAsync(ReadOnlyMemory<byte> block)
        {
            saved.AddRange(block.Span);
            return Task.CompletedTask;
        }
    });

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_rebuild_does_not_spread_a_wrong_shard_whose_position_is_unknown(int wrong) => Run(async fixture =>
    {
        await PutAsync(fixture, RequestOf(null), StoreFixture.Bytes(3_001));
        List<string> right = DiskShards.Describe(fixture.Disks);
        await fixture.ReopenAsync(() =>
        {
            MixUpAndLose(fixture, wrong);
            fixture.Disks.ToList().ForEach(DiskShards.DropReferrers);
            byte[] lost = fixture.Disks[3].Tables.Table(IndexFamily.Shards).Single().Key;
            fixture.Disks[3].Tables.Apply([new IndexChange(IndexFamily.Shards, lost, default, true)]);
        });
        await HealAsync(fixture);
        await fixture.SettleAsync();
        Assert.Equal(right, DiskShards.Describe(fixture.Disks));
    });

    private static void Age(StoreFixture fixture, bool isOld = true) =>
        fixture.Disks.Where(_ => isOld).ToList().ForEach(DiskShards.DropProofs);

    // One of the first three drives gets its neighbor's shards, and the fourth loses its files.
    private static void MixUpAndLose(StoreFixture fixture, int wrong)
    {
        Age(fixture);
        DiskShards.Copy(fixture.Disks[(wrong + 1) % 3], fixture.Disks[wrong]);
        foreach (DataId data in DiskShards.FindFiles(fixture.Disks[3]).Keys)
        {
            fixture.Disks[3].Names.Change(new(ShardFiles.PathOf(data), null, null));
        }
    }

    // The versions have inline shards, files, and both. The oldest ones are rows of their own in the index.
    private static async Task<Dictionary<VersionId, byte[]>> FillAsync(StoreFixture fixture, EncryptionKind? kind = null)
    {
        Dictionary<VersionId, byte[]> versions = [];
        foreach (int size in (int[])[3_001, 1, 3_002, Size])
        {
            byte[] bytes = StoreFixture.Bytes(size, size);
            versions[(await PutAsync(fixture, RequestOf(kind), bytes)).Version] = bytes;
        }

        byte[][] parts = [StoreFixture.Bytes(Size, 2), StoreFixture.Bytes(5_000, 3)];
        await PutPartsAsync(fixture, kind, parts);
        versions[(await fixture.DescribeAsync("a")).Version] = [.. parts[0], .. parts[1]];
        return versions;
    }

    private static async Task ExpectAsync(StoreFixture fixture, Dictionary<VersionId, byte[]> versions)
    {
        foreach ((VersionId version, byte[] bytes) in versions)
        {
            Assert.Equal(bytes, await fixture.ReadAsync("a", version));
        }
    }

    private static async Task ExpectRepairAsync(StoreFixture fixture, List<string> right)
    {
        await fixture.SettleAsync();
        Assert.True((await CheckAsync(fixture)).IsWhole);
        Assert.Equal(right, DiskShards.Describe(fixture.Disks));
        Assert.Empty(await fixture.Store.Lost.ReadNamesAsync(10, default));
    }

    private static async Task<CheckReport> HealAsync(StoreFixture fixture)
    {
        fixture.Store.Healing.StartCheck(new CheckRequest { Id = "check" });
        while (fixture.Store.Healing.GetCheck()!.IsRunning)
        {
            await fixture.SettleAsync();
        }

        return fixture.Store.Healing.GetCheck()!;
    }
}
