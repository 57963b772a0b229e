using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using static Cairn.SystemTests.Kubernetes.SharedStore;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>Grants, revocation and rotation.</summary>
public sealed partial class OperatorTests
{
    [Fact]
    public async Task A_grant_limits_a_key_and_its_withdrawal_revokes_even_an_invalid_one()
    {
        const string Access = "ReadOnly, prefix: public/";
        await Plane.ApplyAsync(
            Bucket("shop", "shared", $"grants: [{{namespace: blog, access: {Access}}}]") + Key("blog", "shared", Access));
        using S3Client client = await store.ConnectAsync("blog", "shared");
        await store.Root.PutObjectAsync("shared", "public/a", Content, Token);
        Assert.NotNull(await client.DescribeObjectAsync("shared", "public/a", Token));
        (await client.SendRequestAsync(new S3Request(HttpMethod.Get, "shared").With("prefix", "public/"), Token)).Dispose();
        await AssertDeniedAsync(client.SendRequestAsync(new S3Request(HttpMethod.Get, "shared"), Token));
        await AssertDeniedAsync(client.DescribeObjectAsync("shared", "private", Token));
        await AssertDeniedAsync(client.PutObjectAsync("shared", "public/b", Content, Token));

        await Plane.ApplyAsync(Key("blog", "shared", Access, "rotation: {every: often}"));
        await Plane.WaitForAsync("accesskeys", "blog", "shared", "InvalidSpec");
        await Plane.ApplyAsync(Bucket("shop", "shared"));
        await Plane.WaitForAsync("accesskeys", "blog", "shared", "NotGranted");
        await AssertDeniedAsync(client.DescribeObjectAsync("shared", "public/a", Token));
    }

    [Fact]
    public async Task A_key_whose_resource_was_deleted_without_its_finalizer_is_removed()
    {
        await Plane.ApplyAsync(Bucket("shop", "forced", "grants: [{namespace: blog, access: ReadWrite}]") + Key("blog", "forced"));
        using S3Client client = await store.ConnectAsync("blog", "forced");
        await SetFinalizersAsync("blog", "accesskey/forced", "null");
        await store.DeleteAsync("blog", "accesskey/forced");

        await Eventually.HoldsAsync(async () => !await CanWriteAsync(client, "forced"));
    }

    [Fact]
    public async Task The_store_denies_a_key_on_a_recreated_bucket_without_the_operator()
    {
        await Plane.ApplyAsync(store.Store("gone") + Bucket("shop", "reused", store: "gone") + Key("shop", "reused", store: "gone"));
        using S3Client client = await store.ConnectAsync("shop", "reused");
        await store.DeleteAsync("storage", "externalstore/gone");
        await Plane.WaitForAsync("buckets", "shop", "reused", "StoreNotFound");
        Assert.True(await client.HasBucketAsync("reused", Token));

        await store.Root.DeleteBucketAsync("reused", Token);
        await store.Root.CreateBucketAsync("reused", Token);
        await AssertDeniedAsync(client.PutObjectAsync("reused", "a", Content, Token));
    }

    [Fact]
    public async Task Removing_a_namespace_from_the_store_revokes_its_keys()
    {
        await Plane.ApplyAsync(store.Store("rent") + Bucket("shop", "rented", store: "rent") + Key("shop", "rented", store: "rent"));
        using S3Client client = await store.ConnectAsync("shop", "rented");

        await Plane.ApplyAsync(store.Store("rent", namespaces: "blog"));
        await Plane.WaitForAsync("accesskeys", "shop", "rented", "Forbidden");
        await AssertDeniedAsync(client.PutObjectAsync("rented", "a", Content, Token));
    }

    [Fact]
    public async Task A_replaced_key_follows_the_permissions_until_the_overlap_ends()
    {
        await Plane.ApplyAsync(Bucket("shop", "rotated") + Key("shop", "rotated"));
        using S3Client first = await store.ConnectAsync("shop", "rotated");

        await Plane.ApplyAsync(Key("shop", "rotated", "WriteOnly", "rotation: {revision: 1}"));
        using S3Client second = await store.ConnectAsync("shop", "rotated");
        await first.PutObjectAsync("rotated", "a", Content, Token);
        await AssertDeniedAsync(first.DescribeObjectAsync("rotated", "a", Token));
        var keys = (await store.ListKeysAsync("shop", "rotated")).OrderBy(key => key.Expires).ToList();
        Assert.Equal([null, keys[0].Created.AddDays(1)], keys.Select(key => key.Expires));

        await Plane.ApplyAsync(Key("shop", "rotated", "WriteOnly", "rotation: {revision: 1, overlap: 0s}"));
        await Plane.WaitForAsync("accesskeys", "shop", "rotated", "Issued");
        await AssertDeniedAsync(first.PutObjectAsync("rotated", "a", Content, Token));
        await second.PutObjectAsync("rotated", "a", Content, Token);
    }

    /// <summary>An immutable Secret stops a pass between creating a key and writing the Secret, as a crash would.</summary>
    [Fact]
    public async Task Keys_that_never_reached_the_secret_are_removed()
    {
        await Plane.ApplyAsync(Bucket("shop", "stuck") + Key("shop", "stuck"));
        using S3Client client = await store.ConnectAsync("shop", "stuck");
        await Plane.Kubectl.CallAsync("-n", "shop", "patch", "secret/stuck", "--patch={\"immutable\": true}");
        await Plane.ApplyAsync(Key("shop", "stuck", fields: "rotation: {revision: 1}"));
        await Plane.WaitForAsync("accesskeys", "shop", "stuck", "ReconcileFailed");
        await Eventually.HoldsAsync(async () => (await store.ListKeysAsync("shop", "stuck")).Length > 1);

        await Plane.ApplyAsync(Key("shop", "stuck"));
        await Plane.WaitForAsync("accesskeys", "shop", "stuck", "Issued");
        Assert.Single(await store.ListKeysAsync("shop", "stuck"));
        await client.PutObjectAsync("stuck", "a", Content, Token);
    }

    [Fact]
    public async Task A_secret_of_someone_else_is_not_overwritten()
    {
        await Plane.Kubectl.CallAsync("-n", "shop", "create", "secret", "generic", "taken", "--from-literal=a=b");
        await Plane.ApplyAsync(Bucket("shop", "taken") + Key("shop", "taken"));

        await Plane.WaitForAsync("accesskeys", "shop", "taken", "SecretTaken", seconds: 15);
        ProgramResult content = await Plane.Kubectl.CallAsync("-n", "shop", "get", "secret/taken", "-o=jsonpath={.data}");
        Assert.Equal("""{"a":"Yg=="}""", content.Output);
        Assert.Empty(await store.ListKeysAsync("shop", "taken"));
    }
}
