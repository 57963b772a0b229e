using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Features.Model;
using Xunit;

namespace Cairn.FunctionalTests.Features;

/// <summary>Gives the home bucket to a tenant. Whatever happens to the bucket, other accounts can neither read nor change it.</summary>
internal sealed class AccountsFeature : Feature
{
    private S3ClientOptions _stranger = null!;

    public override string[] Covers => ["admin AddAccount"];

    public override async Task StartAsync()
    {
        await Home.Client.DeleteBucketAsync(FeatureRun.Bucket, default);
        Home.Connect(await AddAsync("tenant"));
        await Home.Client.CreateBucketAsync(FeatureRun.Bucket, default);
        _stranger = await AddAsync("stranger");
    }

    public override async Task<bool> StepAsync()
    {
        using S3Client other = new(Run.Pick(_stranger, Home.Root));
        S3Request request = new(Run.Pick(HttpMethod.Get, HttpMethod.Put, HttpMethod.Delete), FeatureRun.Bucket, Run.Pick(FeatureRun.Keys));
        Run.Log($"home: {request.Method} {request.Key} from another account");
        Assert.Equal("AccessDenied", (await Assert.ThrowsAsync<S3Exception>(() => other.SendRequestAsync(request, default))).Code);
        return true;
    }

    public override Task FinishAsync() => StepAsync();

    private async Task<S3ClientOptions> AddAsync(string name)
    {
        AccountReceipt account = await Home.Admin.AddAccountAsync(name, default);
        return Home.Root with { AccessKey = account.AccessKey, SecretKey = account.SecretKey };
    }
}
