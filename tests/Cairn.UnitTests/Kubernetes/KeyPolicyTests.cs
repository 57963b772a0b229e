using System.Text.Json;
using Cairn.Operator.Buckets;
using Cairn.Operator.Connections;
using Cairn.Operator.Keys;
using Cairn.Operator.Resources;
using Xunit;

namespace Cairn.UnitTests.Kubernetes;

/// <summary>Checks which permissions are granted. The interop suite checks that a store enforces the resulting policy.</summary>
public sealed class KeyPolicyTests
{
    private const string Bucket = """
        {
          "metadata": {"uid": "1"},
          "spec": {
            "store": {"name": "main", "namespace": "storage"},
            "grants": [{"namespace": "blog", "access": "ReadOnly", "prefix": "public/"}, {"namespace": "guest", "access": "ReadWrite"}]
          },
          "status": {"bucketName": "photos", "bound": true}
        }
        """;

    [Theory]
    [InlineData("shop", "ReadWrite", "", null)]
    [InlineData("blog", "ReadOnly", "public/2030/", null)]
    [InlineData("blog", "ReadOnly", "public", "NotGranted")]
    [InlineData("blog", "WriteOnly", "public/", "NotGranted")]
    [InlineData("blog", "ReadWrite", "public/", "NotGranted")]
    [InlineData("blog", "ReadOnly", "public/${aws:userid}", "InvalidSpec")]
    [InlineData("wiki", "ReadOnly", "public/", "NotGranted")]
    [InlineData("guest", "ReadOnly", "", "Forbidden")]
    public void Another_namespace_gets_no_more_than_its_grant(string space, string level, string prefix, string? reason) =>
        Assert.Equal(reason, Decide(space, new("photos", Enum.Parse<AccessLevel>(level), "shop", prefix), Bucket));

    [Theory]
    [InlineData("true", "false", "BucketNotReady")]
    [InlineData("\"uid\"", "\"deletionTimestamp\"", "BucketNotReady")]
    [InlineData("storage", "shop", "InvalidSpec")]
    [InlineData("ReadOnly", "Unknown", "InvalidSpec")]
    [InlineData("photos", "videos", "Forbidden")]
    public void A_bucket_must_be_bound_and_allowed_in_the_same_store(string text, string replacement, string reason) => Assert.Equal(
        reason, Decide("shop", new("photos", AccessLevel.ReadOnly), Bucket.Replace(text, replacement, StringComparison.Ordinal)));

    private static string? Decide(string space, AccessKeySpec.Permission permission, string bucket)
    {
        AccessRule rule = new() { Namespaces = ["shop", "blog", "wiki"], Create = ["photos"] };
        KeyPolicy policy = new(space, new(ResourceKind.Store, "storage", "main"), name => new NamespaceAccess([rule], name));
        policy.Add(0, permission, new Resource(ResourceKind.Bucket, JsonElement.Parse(bucket)));
        Assert.Equal(policy.Refusal is null, policy.Build("cluster") is not null);
        return policy.Refusal?.Reason;
    }
}
