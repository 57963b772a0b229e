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
    [InlineData(null, typeof(ResourceException))]
    [InlineData("photos", typeof(HttpRequestException))]
    public async Task A_forbidden_bucket_reaches_the_store_only_if_it_can_have_keys(string? bucketName, Type expected)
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
        using ConnectedStore store = new(spec.Store.Resolve("shop"), options, rules: []);

        await Assert.ThrowsAsync(
            expected, () => new BucketReconciler().ApplyAsync(pass, store, spec, TestContext.Current.CancellationToken));
    }
}
