using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.S3.Settings;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cairn.FunctionalTests.Http;

/// <summary>Cairn's own client, with servers that throttle it or demand a region.</summary>
public sealed class ClientRetryTests(S3Server server)
{
    [Theory]
    [InlineData(503, "SlowDown", 3, true)]
    [InlineData(400, "RequestTimeout", 3, true)]
    [InlineData(0, "", 3, true)]
    [InlineData(503, "SlowDown", 2, false)]
    [InlineData(400, "InvalidArgument", 3, false)]
    public async Task Only_transient_failures_are_retried(int status, string code, int attempts, bool succeeds)
    {
        int requests = 0;
        Uri address = await server.StartAsync(new S3Options(), port: endpoint => context =>
        {
            if (Interlocked.Increment(ref requests) > 2)
            {
                return endpoint.HandleAsync(context);
            }

            if (status == 0)
            {
                context.Abort();
                return Task.CompletedTask;
            }

            context.Response.StatusCode = status;
            return context.Response.WriteAsync($"<Error><Code>{code}</Code></Error>", context.RequestAborted);
        });
        string bucket = await server.NewBucketAsync();
        using S3Client client = new(new S3ClientOptions
        {
            Endpoint = address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey, MaxAttempts = attempts,
        });

        Exception? failure = await Record.ExceptionAsync(
            () => client.PutObjectAsync(bucket, "a", "text"u8.ToArray(), TestContext.Current.CancellationToken));

        Assert.Equal((succeeds, succeeds ? 200 : 404), (failure is null, (await server.Raw.GetAsync($"/{bucket}/a")).Status));
    }

    [Fact]
    public async Task A_bucket_is_created_with_the_region_as_its_location()
    {
        long? length = null;
        Uri address = await server.StartAsync(new S3Options { Region = "eu-west-1" }, watch: http => length = http.Request.ContentLength);
        using S3Client client = new(new S3ClientOptions
        {
            Endpoint = address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey, Region = "eu-west-1",
        });
        await client.CreateBucketAsync("in-a-region", TestContext.Current.CancellationToken);
        Assert.True(length > 0, "The request has no LocationConstraint.");
    }
}
