using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.Primitives.SigV4;
using Cairn.Testing;
using Xunit;

namespace Cairn.FunctionalTests.InProcess;

/// <summary>Gives each test its own <see cref="CairnServer"/> with one bucket, and a client that does not retry.</summary>
public abstract class InProcessTest : IAsyncDisposable
{
    protected const string Bucket = "photos";

    protected static CancellationToken Token => TestContext.Current.CancellationToken;

    protected static HttpClient Browser { get; } = new();

    protected CairnServer Running { get; private set; } = null!;

    protected IAmazonS3 Sdk { get; private set; } = null!;

    protected RawS3 Raw => new(Running.Endpoint, new SigV4Signer(Running.AccessKey, Running.SecretKey, Running.Region));

    public virtual async ValueTask DisposeAsync()
    {
        if (Running is not null)
        {
            Sdk.Dispose();
            await Running.DisposeAsync();
        }

        GC.SuppressFinalize(this);
    }

    protected static async Task<string> CatchCodeAsync(Func<Task> call) => (await Assert.ThrowsAnyAsync<AmazonS3Exception>(call)).ErrorCode;

    protected static async Task<HttpStatusCode> VisitAsync(string link)
    {
        using HttpResponseMessage response = await Browser.GetAsync(link, Token);
        return response.StatusCode;
    }

    protected async Task StartAsync(Action<CairnServerOptions>? configure = null)
    {
        Running = await CairnServer.StartAsync(configure + (options => options.Buckets.Add(Bucket)), Token);
        Sdk = Running.CreateS3Client(config => config.MaxErrorRetry = 0);
    }

    protected Task<PutObjectResponse> PutAsync(string key, string body = "text", IAmazonS3? client = null) =>
        (client ?? Sdk).PutObjectAsync(new PutObjectRequest { BucketName = Bucket, Key = key, ContentBody = body }, Token);

    protected async Task<string> ReadAsync(string key, IAmazonS3? client = null)
    {
        using GetObjectResponse response = await (client ?? Sdk).GetObjectAsync(Bucket, key, Token);
        using StreamReader reader = new(response.ResponseStream);
        return await reader.ReadToEndAsync(Token);
    }
}
