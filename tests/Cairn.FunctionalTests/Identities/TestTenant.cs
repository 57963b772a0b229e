using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.Security;
using Xunit;

namespace Cairn.FunctionalTests.Identities;

/// <summary>An account beside the store's own, with its root.</summary>
internal sealed record TestTenant(Account Account, TestUser Root) : IDisposable
{
    public string Id => Account.Id;

    public static async Task<TestTenant> AddAsync(S3Server server)
    {
        using TestUser root = TestUser.Root(server);
        AccountReceipt receipt = await root.Admin.AddAccountAsync("acme", TestContext.Current.CancellationToken);
        return new TestTenant(Account.Of(receipt.Id), new TestUser(server, receipt.AccessKey, receipt.SecretKey));
    }

    /// <summary>Has the account's root make a bucket with one object "a" in it, and one "shared/b".</summary>
    public async Task<string> AddBucketAsync()
    {
        string bucket = TestUser.NewName("theirs");
        Assert.Equal(200, (await Root.PutAsync($"/{bucket}", "")).Status);
        Assert.Equal(200, (await Root.PutAsync($"/{bucket}/a", "content of a")).Status);
        Assert.Equal(200, (await Root.PutAsync($"/{bucket}/shared/b", "content of b")).Status);
        return bucket;
    }

    /// <summary>Has the account's root let somebody read below shared/.</summary>
    public async Task ShareAsync(string bucket, string principal)
    {
        string policy = $$"""
            {"Version":"2012-10-17","Statement":[
              {"Effect":"Allow","Principal":{"AWS":"{{principal}}"},"Action":"s3:ListBucket","Resource":"arn:aws:s3:::{{bucket}}",
               "Condition":{"StringLike":{"s3:prefix":"shared/*"} } },
              {"Effect":"Allow","Principal":{"AWS":"{{principal}}"},"Action":"s3:GetObject","Resource":"arn:aws:s3:::{{bucket}}/shared/*"}]}
            """;
        Assert.Equal(204, (await Root.PutPolicyAsync(bucket, policy)).Status);
    }

    public void Dispose() => Root.Dispose();
}
