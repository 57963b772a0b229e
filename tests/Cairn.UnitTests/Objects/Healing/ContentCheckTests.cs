using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Checks;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Healing;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Store;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Objects.Healing;

/// <remarks>
/// Method: on four drives with two of parity, the newest shards get the bytes of an older version of the same key, under valid checksums.
/// </remarks>
public sealed class ContentCheckTests
{
    private const int Size = 1_000_001;

    private static readonly CustomerKey Customer = new(new byte[CustomerKey.Size]);

    [Theory]
    [InlineData(null)]
    [InlineData(EncryptionKind.SseS3)]
    [InlineData(EncryptionKind.SseKms)]
    public void Healthy_objects_of_all_sizes_are_intact(EncryptionKind? kind) => Run(async fixture =>
    {
        int[] sizes = [0, 1, 5_000, SealedSizes.Content, 131_072, 524_289, Size];
        foreach (int size in sizes)
        {
            await PutAsync(fixture, RequestOf(kind), StoreFixture.Bytes(size), ChecksumAlgorithm.Crc32C);
        }

        await PutPartsAsync(fixture, kind, StoreFixture.Bytes(Size), StoreFixture.Bytes(200), []);
        await fixture.DeleteAsync("a");
        CheckReport report = await CheckAsync(fixture);
        Assert.Equal((true, sizes.Length + 1), (report.IsWhole, report.Contents!.Intact));
    });

    [Theory]
    [InlineData(null)]
    [InlineData(EncryptionKind.SseS3)]
    public void Version_with_the_bytes_of_another_upload_is_named_and_kept(EncryptionKind? kind) => Run(async fixture =>
    {
        PutReceipt forged = await PutTwiceAsync(fixture, RequestOf(kind));
        fixture.ForgeNewestShards();
        CheckReport report = await CheckAsync(fixture);
        Assert.Equal([new(StoreFixture.Bucket, "a", forged.Version.ToString(), IsContentWrong: true)], report.Contents!.DamagedVersions);
        Assert.Equal((false, 1, 0, 1), (report.IsWhole, report.Unrepaired, report.Repaired, report.Contents.Intact));
        Assert.Equal(forged.ETag, (await fixture.DescribeAsync("a")).ETag);
    });

    [Fact]
    public void Wrong_part_of_a_multipart_object_is_found() => Run(async fixture =>
    {
        await PutPartsAsync(fixture, null, StoreFixture.Bytes(Size, 1), StoreFixture.Bytes(Size, 2));
        fixture.ForgeNewestShards();
        Assert.True(Assert.Single((await CheckAsync(fixture)).Contents!.DamagedVersions).IsContentWrong);
    });

    [Theory]
    [InlineData(null)]
    [InlineData(EncryptionKind.SseC)]
    public void One_wrong_shard_is_replaced_on_any_drive_also_if_it_is_parity(EncryptionKind? kind)
    {
        foreach (int drive in Enumerable.Range(0, 4))
        {
            Run(async fixture =>
            {
                await PutTwiceAsync(fixture, RequestOf(kind));
                List<string> right = DiskShards.Describe(fixture.Disks);
                fixture.ForgeNewestShards(drive);
                CheckReport report = await CheckAsync(fixture);
                Assert.Equal((true, 1), (report.IsWhole, report.Repaired));
                Assert.Equal(right, DiskShards.Describe(fixture.Disks));
            });
        }
    }

    [Fact]
    public void Version_that_cannot_be_repaired_stays_listed_until_it_is_deleted() => Run(async fixture =>
    {
        PutReceipt forged = await PutTwiceAsync(fixture, RequestOf(null));
        fixture.ForgeNewestShards();
        await CheckAsync(fixture);
        await fixture.ReopenAsync();
        await fixture.DelayAsync(TimeSpan.FromSeconds(20));

        LostVersion listed = Assert.Single((await fixture.Store.Lost.ListAsync(null, 10, default)).Versions);
        Assert.Equal((LossKind.Corrupt, null), (listed.Kind, listed.Remedy));
        Assert.Contains("--force", await fixture.Store.Lost.GiveUpAsync(listed.Id, isForced: false, default));
        await fixture.DeleteAsync("a", forged.Version);
        Assert.Empty((await fixture.Store.Lost.ListAsync(null, 10, default)).Versions);
    });

    [Fact]
    public void Corrupt_version_is_listed_again_after_an_older_release_has_cleared_it() => Run(async fixture =>
    {
        await PutTwiceAsync(fixture, RequestOf(null));
        fixture.ForgeNewestShards();
        await CheckAsync(fixture);
        await fixture.DelayAsync(TimeSpan.FromSeconds(20));
        foreach (FaultyDrive drive in fixture.Drives)
        {
            IReadOnlyList<MissedWrite> lines = (await drive.ListMissedAsync(LossJournal.Unreadable, null, 10, default)).Value!;
            await drive.ClearMissedAsync(lines, default);
        }

        Assert.Empty(await fixture.Store.Lost.ReadNamesAsync(10, default));
        await fixture.ReopenAsync();
        await fixture.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.Equal(LossKind.Corrupt, Assert.Single((await fixture.Store.Lost.ListAsync(null, 10, default)).Versions).Kind);
    });

    [Fact]
    public void Versions_that_cannot_be_compared_are_counted_and_are_no_damage() => Run(async fixture =>
    {
        await PutAsync(fixture, RequestOf(EncryptionKind.SseC), StoreFixture.Bytes(Size));
        await PutAsync(fixture, RequestOf(EncryptionKind.SseS3), StoreFixture.Bytes(Size));
        await PutAsync(fixture, Foreign(fixture, 1), StoreFixture.Bytes(Size));
        fixture.MasterKeys.Names.Clear();
        CheckReport report = await CheckAsync(fixture);
        Assert.True(report.IsWhole);
        Assert.True(report.Contents is { Intact: 0, CustomerKey: 1, MissingMasterKey: 1, ForeignETag: 1 });
    });

    [Fact]
    public void Version_from_another_store_is_judged_by_its_checksum_and_named_by_its_own_id() => Run(async fixture =>
    {
        await PutAsync(fixture, Foreign(fixture, 1), StoreFixture.Bytes(Size, 1), ChecksumAlgorithm.Sha256);
        PutRequest forged = Foreign(fixture, 2);
        await PutAsync(fixture, forged, StoreFixture.Bytes(Size, 2), ChecksumAlgorithm.Sha256);
        fixture.ForgeNewestShards();
        ContentReport contents = (await CheckAsync(fixture)).Contents!;
        Assert.Equal((1, forged.Origin!.Id.ToString()), (contents.Intact, Assert.Single(contents.DamagedVersions).Version));
    });

    internal static void Run(Func<StoreFixture, Task> scenario) => StoreFixture.Run(
        async fixture =>
        {
            fixture.Logger = NullLogger.Instance;
            await fixture.ReopenAsync();
            await fixture.SetVersioningAsync(BucketVersioning.Enabled);
            await scenario(fixture);
        },
        seeds: 1);

    internal static PutRequest RequestOf(EncryptionKind? kind) => StoreFixture.Request("a") with
    {
        Encryption = kind is { } known ? new(known) { CustomerKey = kind == EncryptionKind.SseC ? Customer : null } : null,
    };

    internal static PutRequest Foreign(StoreFixture fixture, byte number) => StoreFixture.Request("a") with
    {
        Origin = new(new Guid(0, 0, 0, [0, 0, 0, 0, 0, 0, 0, number]), fixture.Environment.Time.GetUtcNow()) { ETag = new('a', 32) },
    };

    internal static async Task<PutReceipt> PutAsync(
        StoreFixture fixture, PutRequest request, byte[] bytes, ChecksumAlgorithm? checksum = null)
    {
        ObjectResult<PutReceipt> put = await fixture.Store.PutAsync(request, new TestBody(bytes, checksum), default);
        Assert.Equal(ObjectError.None, put.Error);
        await fixture.SettleAsync();
        return put.Value!;
    }

    private static async Task<PutReceipt> PutTwiceAsync(StoreFixture fixture, PutRequest request)
    {
        await PutAsync(fixture, request, StoreFixture.Bytes(Size, 1));
        return await PutAsync(fixture, request, StoreFixture.Bytes(Size, 2));
    }

    // The parts have the numbers 3, 6, 9 and so on, because the key of a part comes from its number and not from its position.
    internal static async Task PutPartsAsync(StoreFixture fixture, EncryptionKind? kind, params byte[][] bodies)
    {
        string upload = (await fixture.Store.CreateUploadAsync(RequestOf(kind), ChecksumAlgorithm.Sha256, ChecksumType.Composite, default))
            .Value!.UploadId;
        List<CompletedPart> parts = [];
        foreach (byte[] body in bodies)
        {
            parts.Add(await fixture.PutPartAsync("a", upload, 3 * (parts.Count + 1), body, ChecksumAlgorithm.Sha256));
        }

        Assert.Equal(ObjectError.None, (await fixture.CompleteAsync("a", upload, parts)).Error);
        await fixture.SettleAsync();
    }

    internal static async Task<CheckReport> CheckAsync(StoreFixture fixture, string? bucket = null)
    {
        fixture.Store.Healing.StartCheck(new CheckRequest { Id = "check", Bucket = bucket, Verifies = true, Contents = new(0, 1) });
        while (fixture.Store.Healing.GetCheck()!.IsRunning)
        {
            await fixture.SettleAsync();
        }

        return fixture.Store.Healing.GetCheck()!;
    }
}
