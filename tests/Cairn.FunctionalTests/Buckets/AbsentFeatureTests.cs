using Cairn.FunctionalTests.Hosting;
using Xunit;

namespace Cairn.FunctionalTests.Buckets;

public sealed class AbsentFeatureTests(S3Server server)
{
    [Theory]
    [InlineData("logging", "GetBucketLogging", "")]
    [InlineData("accelerate", "GetAccelerateConfiguration", "Suspended")]
    [InlineData("requestPayment", "GetBucketRequestPayment", "BucketOwner")]
    [InlineData("analytics", "GetAnalyticsConfiguration", "false")]
    [InlineData("intelligent-tiering", "GetIntelligentTieringConfiguration", "false")]
    [InlineData("inventory", "GetInventoryConfiguration", "false")]
    [InlineData("metrics", "GetMetricsConfiguration", "false")]
    public async Task A_caller_with_permission_reads_that_it_is_off(string query, string action, string text)
    {
        string bucket = await server.NewBucketAsync();
        RawRequest anonymous = new("GET", $"/{bucket}") { Query = query, IsSigned = false };
        Assert.Equal("AccessDenied", (await server.Raw.SendAsync(anonymous)).Code);
        await server.Client.PutBucketPolicyAsync(bucket, $$"""
            {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:{{action}}",
                "Resource": "arn:aws:s3:::{{bucket}}"}]}
            """);
        RawResponse got = await server.Raw.SendAsync(anonymous);
        Assert.Equal((200, text), (got.Status, got.Xml.Value));
        Assert.Equal("NoSuchBucket", (await server.Raw.GetAsync("/no-such-bucket", query)).Code);
    }

    [Theory]
    [InlineData("logging", "BucketLoggingStatus", "", "<LoggingEnabled><TargetBucket/></LoggingEnabled>")]
    [InlineData("accelerate", "AccelerateConfiguration", "<Status>Suspended</Status>", "<Status>Enabled</Status>")]
    [InlineData(
        "requestPayment", "RequestPaymentConfiguration", "<Payer>BucketOwner</Payer>", "<Payer>Requester</Payer>")]
    public async Task It_can_be_turned_off_but_not_on(string query, string root, string off, string on)
    {
        string bucket = await server.NewBucketAsync();
        Assert.Equal(200, (await server.Raw.SendAsync(Put(off))).Status);
        Assert.Equal("NotImplemented", (await server.Raw.SendAsync(Put(on))).Code);
        Assert.Equal("MalformedXML", (await server.Raw.SendAsync(Put("<Status>on</Status>"))).Code);
        Assert.Equal("AccessDenied", (await server.Raw.SendAsync(Put(off) with { IsSigned = false })).Code);
        Assert.Equal("NoSuchBucket", (await server.Raw.SendAsync(Put(off) with { Path = "/no-such-bucket" })).Code);

        RawRequest Put(string content) =>
            new RawRequest("PUT", $"/{bucket}") { Query = query }.WithText($"<{root}>{content}</{root}>");
    }
}
