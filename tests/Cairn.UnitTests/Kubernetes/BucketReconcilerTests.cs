using System.Text.Json;
using Cairn.Client.S3;
using Cairn.Operator.Buckets;
using Cairn.Operator.Connections;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.UnitTests.Kubernetes;

public sealed class BucketReconcilerTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("photos")]
    public async Task A_forbidden_bucket_does_not_reach_the_store(string? bucketName)
    {
        JsonElement json = JsonSerializer.SerializeToElement(
            new { metadata = new { @namespace = "shop", name = "photos", uid = "1" }, status = new { bucketName } });
        Reconciliation pass = new(new Resource(ResourceKind.Bucket, json), resources: null!, _ => { }, NullLogger.Instance);
        BucketSpec spec = new(new StoreReference("main"));
        S3ClientOptions options = new()
        {
            Endpoint = new Uri("http://s3.test"),
            AccessKey = "root",
            SecretKey = "password",
            ConnectAsync = _ => throw new IOException("The store is unreachable."),
        };
        using ConnectedStore store = new(spec.Store.Resolve("shop"), options, new StoreRules());

        await Assert.ThrowsAsync<ResourceException>(
            () => new BucketReconciler().ApplyAsync(pass, store, spec, TestContext.Current.CancellationToken));
    }
}
