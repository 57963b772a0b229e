using System.Text.Json.Nodes;
using Cairn.Operator.Buckets;
using Cairn.Operator.Connections;
using Cairn.Operator.Resources;
using Cairn.Provisioning;
using Xunit;

namespace Cairn.UnitTests.Kubernetes;

public sealed class TenantSettingsTests
{
    private static readonly AccessRule Strict = new() { Namespaces = ["shop"], Create = ["*"], MaxQuota = "1024MiB" };

    private static readonly AccessRule Generous = Strict with
    {
        AllowPublic = true,
        AllowObjectLock = true,
        NotificationTargets = ["arn:minio:sqs::{namespace}:*"],
        ReplicationTargets = ["https://s3.test/shop-*"],
        MaxQuota = null,
    };

    [Theory]
    [InlineData("{'ANONYMOUS': 'public'}", "anonymous")]
    [InlineData("{'policy': {'Statement': {'Effect': 'Allow', 'Action': 's3:GetObject'}}}", "policy")]
    [InlineData("{'acl': {'grantee': 'everyone', 'permission': 'READ'}}", "acl")]
    [InlineData("{'ownership': 'objectwriter'}", "ownership")]
    [InlineData("{'website': {'redirectAllRequestsTo': 'site.test'}}", "website")]
    [InlineData("{'objectLock': true}", "objectLock")]
    [InlineData("{'quota': '2GiB'}", "quota")]
    [InlineData("{'quota': 'none'}", "quota")]
    [InlineData("{'quota': 0}", "quota")]
    [InlineData("{'notifications': {'queueArn': 'arn:minio:sqs::shop:webhook', 'events': 's3:ObjectCreated:*'}}", "notifications")]
    [InlineData("{'replicationTargets': {'address': 'https://s3.test/shop-a', 'secret': {'env': 'A'}}}", "replicationTargets[0].address")]
    public void A_setting_that_reaches_beyond_the_bucket_needs_consent(string settings, string field)
    {
        ResourceException refusal = Assert.Throws<ResourceException>(() => Read(settings, Strict));

        Assert.Equal("Forbidden", refusal.Reason);
        Assert.StartsWith($"spec.settings.{field}: ", refusal.Message, StringComparison.Ordinal);
        Assert.Null(Record.Exception(() => Read(settings, Generous)));
    }

    [Theory]
    [InlineData("{'Seed': 'samples'}", "seed")]
    [InlineData("{'metadataTables': {}}", "metadataTables")]
    [InlineData("{'policy': {'file': 'policy.json'}}", "policy")]
    [InlineData("{'tags': {'Cairn.Storage/uid': '2'}}", "tags")]
    [InlineData("{'policy': {'Statement': [{'Effect': 'Allow', 'Action': 's3:*'}]}}", "policy")]
    [InlineData("{'policy': {'Statement': [{'Effect': 'Allow', 'Action': ['s3:GetObject', 's3:PutBucketTagging']}]}}", "policy")]
    [InlineData("{'policy': {'Statement': [{'Effect': 'Allow', 'NotAction': 's3:GetObject'}]}}", "policy")]
    [InlineData("{'policy': {'Statement': [{'Effect': 'Deny', 'Action': 's3:ListBucket'}]}}", "policy")]
    [InlineData("{'policy': {'Statement': [null]}}", "policy")]
    [InlineData("{'replicationTargets': {'address': 'https://s3.test/shop-a/../blog'}}", "replicationTargets[0].address")]
    [InlineData("{'replicationTargets': {'address': 'https://s3.test/shop-a', 'secret': {'file': 'a'}}}", "replicationTargets[0].secret")]
    [InlineData("{'replicationTargets': {'address': 'https://s3.test/shop-a', 'secret': 'hunter22'}}", "replicationTargets[0].secret")]
    [InlineData("{'lifecycle': [{'id': 'a', 'expiration': {'days': 'soon'}}]}", "lifecycle[0].expiration.days")]
    [InlineData("{'logging': {'targetBucket': 'blog'}}", "logging")]
    public void An_invalid_setting_is_refused_with_its_field(string settings, string field)
    {
        Exception? refusal = Record.Exception(() => Read(settings, Generous));

        Assert.True(refusal is ResourceException or ProvisioningException, refusal?.ToString());
        Assert.Contains($"spec.settings.{field}: ", refusal!.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter22", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_bucket_gets_the_ownership_tags_and_the_default_quota() => Assert.Equal(
        """{"tags":{"cairn.storage/owner":"shop/photos","cairn.storage/uid":"1","cairn.storage/cluster":""},"""
            + "\"quota\":\"1GiB\"}",
        Read("{'tags': 'none'}", Strict).ToJsonString());

    [Theory]
    [InlineData("500Gi", "500GiB")]
    [InlineData("1.5Ti", "1536GiB")]
    [InlineData(".5Gi", "512MiB")]
    [InlineData("1Pi", "1024TiB")]
    [InlineData("1e9", "1000000000B")]
    [InlineData("500G", "500GiB")]
    public void Quotas_and_their_limits_can_be_quantities(string written, string expected)
    {
        AccessRule rule = Strict with { MaxQuota = written };

        Assert.Equal(expected, (string?)Read($"{{'quota': '{written}'}}", rule)["quota"]);
        Assert.Equal(expected, (string?)Read("{}", rule)["quota"]);
    }

    [Theory]
    [InlineData("https://s3.test/shop-declared", null)]
    [InlineData("https://s3.test/shop-unused", null)]
    [InlineData("https://s3.test/shop-earlier", "Forbidden")]
    [InlineData("https://s3.test/shop-role", "Forbidden")]
    [InlineData("https://other.test/shop-declared", "Forbidden")]
    public void Replication_may_not_use_a_target_of_an_earlier_owner(string address, string? reason)
    {
        const string Written = """
            {
              'replicationTargets': {'address': 'https://s3.test/shop-declared/', 'secret': {'env': 'A'}},
              'replication': {
                'role': 'arn:minio:replication::1:shop-role',
                'rules': [{'id': 'a', 'destination': 'arn:aws:s3:::shop-declared'}, {'id': 'b', 'destination': 'arn:aws:s3:::shop-earlier'}]
              }
            }
            """;
        JsonObject settings = Read(Written, Generous);

        var refusal = (ResourceException?)Record.Exception(() => TenantSettings.CheckExistingTarget(settings, address));

        Assert.Equal(reason, refusal?.Reason);
    }

    private static JsonObject Read(string settings, AccessRule rule)
    {
        BucketClaim claim = new("photos", new(ResourceKind.Bucket, "shop", "photos"), "1", Adopts: false, HasOwned: false);
        JsonObject written = JsonNode.Parse(settings.Replace('\'', '"'))!.AsObject();
        return new TenantSettings(claim, new NamespaceAccess([rule], "shop")).Read(written, _ => null).Settings;
    }
}
