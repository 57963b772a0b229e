using Cairn.Objects.Engine.Data;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Sites;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Sites;

/// <summary>Sites replicate versions whose dates, IDs and ETags come from another store.</summary>
public sealed class MigratedVersionTests
{
    private const string Bucket = "bucket";

    /// <summary>Larger than what travels with a state, so the receiver asks for the bytes.</summary>
    private const int Size = 200_000;

    private static readonly VersionOrigin Origin = new(Guid.Empty, DateTimeOffset.UnixEpoch.AddYears(30));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Keys_with_the_same_date_and_ID_keep_their_own_bytes(bool hasId) => Run(async (all, source, target) =>
    {
        // These versions have no checksum, so the receiver has nothing to check in those without parts.
        VersionOrigin origin = Origin with { Id = hasId ? Guid.AllBitsSet : Guid.Empty, ETag = new('a', 32) };
        Dictionary<(string Bucket, string Key), byte[]> bodies = [];
        await target.StopAsync();
        foreach ((string bucket, string key) in new[] { (Bucket, "a"), (Bucket, "b"), ("other", "a") })
        {
            Content[] parts = [all.Contents.Create(Size), all.Contents.Create(Size)];
            await UploadAsync(source, new PutRequest { Bucket = bucket, Key = key, Origin = origin }, parts);
            bodies[(bucket, key)] = [.. parts.SelectMany(part => part.Bytes)];
        }

        foreach ((string bucket, string key) in new[] { (Bucket, "c"), ("other", "b") })
        {
            Content content = all.Contents.Create(Size);
            (await all.PutAsync(source, new PutRequest { Bucket = bucket, Key = key, Origin = origin }, content)).Demand();
            bodies[(bucket, key)] = content.Bytes;
        }

        await all.StartAsync();
        foreach (((string bucket, string key), byte[] bytes) in bodies)
        {
            Assert.Equal(bytes, await SimFederation.ReadAsync(target, bucket, key));
        }
    });

    [Theory]
    [InlineData(true, ChecksumAlgorithm.Crc64Nvme)]
    [InlineData(false, ChecksumAlgorithm.Crc32)]
    [InlineData(false, ChecksumAlgorithm.Sha256)]
    public void Bytes_that_contradict_the_checksum_are_refused(bool isMd5, ChecksumAlgorithm checksum) =>
        Run(async (all, source, target) =>
        {
            all.CutAll();
            Content content = all.Contents.Create(100);
            PutRequest request = new() { Bucket = Bucket, Key = "a", Origin = Origin with { ETag = isMd5 ? content.ETag : new('a', 32) } };
            PutReceipt put = (await source.CallAsync(store => store.PutAsync(request, new TestBody(content.Bytes, checksum), default)))
                .Demand();
            SlotState state = await source.CallAsync(store => store.Replicas.ReadAsync(new(Bucket, "a", put.Version), Size, default));

            Assert.IsType<DataUnavailableException>(await MergeAsync(all.Contents.Create(100).Bytes));
            Assert.Null(await SimFederation.ReadAsync(target, Bucket, "a"));
            Assert.Null(await MergeAsync(content.Bytes));
            Assert.Equal(content.Bytes, await SimFederation.ReadAsync(target, Bucket, "a"));

            Task<Exception?> MergeAsync(byte[] body) => target.CallAsync(store => Record.ExceptionAsync(async () =>
                await store.Replicas.MergeAsync(
                    new MergeRequest(state with { Writes = [state.Writes[0] with { Body = body }] }, writes => writes[0]), default)));
        });

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void The_upper_copy_of_a_version_that_was_imported_twice_keeps_the_ID(bool isMarker, bool meetsAtOneSite) =>
        Run(async (all, first, second) =>
        {
            all.CutAll();
            Content ahead = all.Contents.Create(10);
            foreach (TimeSpan skew in (TimeSpan[])[TimeSpan.FromHours(1), TimeSpan.Zero])
            {
                second.Skew = skew;
                await all.World.DelayAsync(TimeSpan.FromSeconds(5));
                (await all.PutAsync(second, new PutRequest { Bucket = Bucket, Key = "a" }, ahead)).Demand();
            }

            await all.World.DelayAsync(TimeSpan.FromSeconds(20));
            Content content = all.Contents.Create(Size);
            VersionOrigin origin = new(Guid.AllBitsSet, all.World.Root.Time.GetUtcNow() - TimeSpan.FromSeconds(10));
            (VersionId lower, VersionId upper) = (await ImportAsync(first), await ImportAsync(second));
            Assert.True(lower.Birth < upper.Birth);
            if (meetsAtOneSite)
            {
                // The first site never sees the upper copy, so it learns the new name only from the second.
                SlotState state = await first.CallAsync(store => store.Replicas.ReadAsync(new(Bucket, "a", lower), Size, default));
                await second.CallAsync(store => store.Replicas.MergeAsync(new MergeRequest(state, writes => writes[0]), default));
            }
            else
            {
                await MeetAsync();
                await AssertNamesAsync([origin.Id.ToString(), lower.ToString()]);
            }

            await second.CallAsync(async store =>
            {
                Assert.Equal(upper, (await store.FindVersionAsync(Bucket, "a", origin.Id, default)).Demand());
                return (await store.DeleteAsync(Bucket, "a", upper, condition: null, default)).Demand();
            });
            await MeetAsync();
            await AssertNamesAsync([lower.ToString()]);
            foreach (SimSite site in all.Sites)
            {
                Assert.Equal(isMarker ? null : content.Bytes, await SimFederation.ReadAsync(site, Bucket, "a", lower));
            }

            async Task<VersionId> ImportAsync(SimSite site) => isMarker
                ? (await site.CallAsync(store => store.PutMarkerAsync(Bucket, "a", origin, default))).Demand().Version
                : (await all.PutAsync(site, new PutRequest { Bucket = Bucket, Key = "a", Origin = origin }, content)).Demand().Version;

            Task MeetAsync()
            {
                all.Network.Faults.MendAll();
                return all.SettleAsync();
            }

            async Task AssertNamesAsync(string[] expected)
            {
                foreach (SimSite site in all.Sites)
                {
                    IReadOnlyList<ObjectDescription> versions = await site.CallAsync(store => SimFederation.ListAsync(store, Bucket));
                    Assert.Equal(expected, versions.Where(version => version.ETag != ahead.ETag).Select(version => version.VersionName));
                }
            }
        });

    private static Task<PutReceipt> UploadAsync(SimSite site, PutRequest request, Content[] parts) => site.CallAsync(async store =>
    {
        string id = (await store.CreateUploadAsync(request, null, null, default)).Demand().UploadId;
        List<CompletedPart> named = [];
        foreach (Content part in parts)
        {
            named.Add(new CompletedPart(named.Count + 1, part.ETag, null));
            (await store.PutPartAsync(request.Bucket, request.Key, id, named.Count, new TestBody(part.Bytes), default)).Demand();
        }

        CompleteRequest completion = new()
        {
            Bucket = request.Bucket, Key = request.Key, UploadId = id, Parts = named, Origin = request.Origin,
        };
        return (await store.CompleteUploadAsync(completion, default)).Demand();
    });

    private static void Run(Func<SimFederation, SimSite, SimSite, Task> test)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimFederation all = new(world, [1, 1]);
            await all.StartAsync();
            foreach (string bucket in (string[])[Bucket, "other"])
            {
                await all.Sites[0].CallAsync(async store =>
                {
                    (await store.CreateBucketAsync(bucket, default)).Demand();
                    return (await store.UpdateBucketAsync(bucket, plain => plain with { Versioning = BucketVersioning.Enabled }, default))
                        .Demand();
                });
            }

            await all.SettleAsync();
            await test(all, all.Sites[0], all.Sites[1]);
        });
    }
}
