using Cairn.Cluster.Transport;
using Cairn.Objects;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Rebalance;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Versions;

/// <remarks>Method: versions are given a list in each way there is; what keeps it, and what does not take it along.</remarks>
public sealed class ObjectAclTests
{
    private const string List = "anything: the store does not read it";

    [Fact]
    public void A_list_stays_with_its_version_until_it_is_taken_away() => StoreFixture.Run(async fixture =>
    {
        await PutAsync(fixture, "a");
        await fixture.Store.SetTagsAsync(StoreFixture.Bucket, "a", null, [new("t", "v")], default);
        await fixture.SettleAsync();
        Assert.Equal(List, (await fixture.DescribeAsync("a")).Acl);

        Assert.Null((await fixture.Store.SetAclAsync(StoreFixture.Bucket, "a", null, new AclChange(null), default)).Value!.Acl);
        ObjectDescription described = await fixture.DescribeAsync("a");
        Assert.Null(described.Acl);
        Assert.Single(described.Tags);
        Assert.Equal("text", await fixture.ReadTextAsync("a"));
    });

    [Fact]
    public void A_change_can_name_the_list_that_it_replaces() => StoreFixture.Run(async fixture =>
    {
        await PutAsync(fixture, "a");
        AclChange change = new("new") { Present = "another" };
        Assert.Equal(ObjectError.Conflict, (await fixture.Store.SetAclAsync(StoreFixture.Bucket, "a", null, change, default)).Error);
        Assert.Equal(List, (await fixture.DescribeAsync("a")).Acl);
        change = change with { Present = List };
        Assert.Equal("new", (await fixture.Store.SetAclAsync(StoreFixture.Bucket, "a", null, change, default)).Value!.Acl);
    });

    [Fact]
    public void Another_version_begins_without_it() => StoreFixture.Run(async fixture =>
    {
        await PutAsync(fixture, "a");
        Assert.True((await fixture.Store.CopyAsync(Copy("a", "b"), default)).IsOk);
        Assert.Null((await fixture.DescribeAsync("b")).Acl);

        // Onto itself, which writes no more than a record.
        Assert.True((await fixture.Store.CopyAsync(Copy("a", "a"), default)).IsOk);
        Assert.Null((await fixture.DescribeAsync("a")).Acl);
        CopyRequest withList = Copy("a", "a");
        Assert.True((await fixture.Store.CopyAsync(
            withList with { Destination = withList.Destination with { Acl = List } }, default)).IsOk);
        Assert.Equal(List, (await fixture.DescribeAsync("a")).Acl);

        await fixture.PutAsync("a");
        Assert.Null((await fixture.DescribeAsync("a")).Acl);
    });

    [Fact]
    public void An_upload_keeps_it_for_the_object() => StoreFixture.Run(async fixture =>
    {
        ObjectResult<UploadDescription> upload = await fixture.Store.CreateUploadAsync(
            StoreFixture.Request("a") with { Acl = List }, null, null, default);
        CompletedPart part = await fixture.PutPartAsync("a", upload.Value!.UploadId, 1, StoreFixture.Bytes(10));
        Assert.True((await fixture.CompleteAsync("a", upload.Value.UploadId, part)).IsOk);
        Assert.Equal(List, (await fixture.DescribeAsync("a")).Acl);
    });

    [Fact]
    public void None_is_written_before_every_node_knows_lists()
    {
        LayoutOfOne? nodes = null;
        StoreFixture.RunSeed(
            async fixture =>
            {
                nodes!.Versions = node => node == "node2" ? ProtocolRange.WithDocuments : ProtocolRange.WithFields;
                ObjectStore store = fixture.Store;
                PutRequest request = StoreFixture.Request("a") with { Acl = List };
                await fixture.PutAsync("a");
                CopyRequest copy = Copy("a", "a");
                Assert.Equal(
                    Enumerable.Repeat(ObjectError.NodesOutdated, 4),
                    [
                        (await store.PutAsync(request, new TestBody([]), default)).Error,
                        (await store.CopyAsync(copy with { Destination = copy.Destination with { Acl = List } }, default)).Error,
                        (await store.CreateUploadAsync(request, null, null, default)).Error,
                        (await store.SetAclAsync(StoreFixture.Bucket, "a", null, new AclChange(List), default)).Error,
                    ]);
                Assert.Equal("node2 runs an older version: update it first.", await store.RequireAsync(StoreFeature.Acls, default));
                Assert.True((await store.SetAclAsync(StoreFixture.Bucket, "a", null, new AclChange(null), default)).IsOk);
                Assert.Equal(0, nodes.Layout.LeastVersion);

                nodes.Versions = _ => ProtocolRange.WithFields;
                Assert.True((await store.PutAsync(request, new TestBody([]), default)).IsOk);
                Assert.Equal(ProtocolRange.WithFields, nodes.Layout.LeastVersion);
            },
            seed: 1,
            register: layout => nodes = new LayoutOfOne(layout));
    }

    private static async Task PutAsync(StoreFixture fixture, string key) => Assert.True((await fixture.Store.PutAsync(
        StoreFixture.Request(key) with { Acl = List }, new TestBody("text"u8.ToArray()), default)).IsOk);

    private static CopyRequest Copy(string source, string target) => new()
    {
        SourceBucket = StoreFixture.Bucket,
        SourceKey = source,
        Destination = StoreFixture.Request(target) with { Metadata = [new("x-amz-meta-a", "new")] },
        ReplaceMetadata = true,
    };
}
