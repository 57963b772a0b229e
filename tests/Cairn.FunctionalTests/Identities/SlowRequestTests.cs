using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Xunit;

namespace Cairn.FunctionalTests.Identities;

/// <summary>Method: a caller loses rights between the head of a request, which the server has accepted, and its body.</summary>
public sealed class SlowRequestTests(S3Server server)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task What_the_policy_of_a_bucket_allowed_does_not_reach_the_next_bucket_of_its_name()
    {
        string bucket = await server.NewBucketAsync();
        using TestUser root = TestUser.Root(server);
        using TestUser user = await TestUser.AddAsync(server);
        await root.PutPolicyAsync(bucket, $$"""
            {"Statement":{"Effect":"Allow","Principal":"*","Action":"s3:PutBucketVersioning","Resource":"arn:aws:s3:::{{bucket}}"} }
            """);
        RawRequest enable = new RawRequest("PUT", $"/{bucket}") { Query = "versioning", Signer = user.Signer }
            .WithText("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");

        RawResponse response = await ExchangeAsync(enable, async () =>
        {
            Assert.Equal(204, (await root.DeleteAsync($"/{bucket}")).Status);
            Assert.Equal(200, (await root.PutAsync($"/{bucket}", "")).Status);
        });

        Assert.Equal("NoSuchBucket", response.Code);
        Assert.DoesNotContain("Enabled", (await root.GetAsync($"/{bucket}", "versioning")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_administrator_who_is_disabled_or_removed_changes_nothing_any_more()
    {
        using TestUser root = TestUser.Root(server);
        using TestUser admin = await TestUser.AddAsync(server, "consoleAdmin");
        Assert.Null(await AddUserAsync(admin, () => Task.CompletedTask));
        Assert.Equal("InvalidAccessKeyId", await AddUserAsync(admin, () => root.Admin.DisableUserAsync(admin.Name, Cancellation)));
        await root.Admin.EnableUserAsync(admin.Name, Cancellation);
        Assert.Equal("InvalidAccessKeyId", await AddUserAsync(admin, () => root.Admin.EditKeyAsync(
            new KeyRequest { AccessKey = admin.AccessKey, SecretKey = "of somebody else" }, Cancellation)));

        using TestUser removed = await TestUser.AddAsync(server, "consoleAdmin");
        RawRequest policy = new RawRequest("PUT", AdminPaths.Root + AdminPaths.Policies) { Signer = removed.Signer, Query = "name=late" }
            .WithText("""{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}]}""");
        Assert.Equal("InvalidAccessKeyId", await SendAsync(policy, () => root.Admin.RemoveUserAsync(removed.Name, Cancellation)));

        KeyReceipt key = await root.Admin.CreateKeyAsync(new KeyRequest(), Cancellation);
        using TestUser further = new(server, key.AccessKey!, key.SecretKey!);
        Assert.Equal("InvalidAccessKeyId", await AddUserAsync(further, () => root.Admin.DisableKeyAsync(key.AccessKey!, Cancellation)));
    }

    [Fact]
    public async Task An_administrator_who_lost_a_right_meanwhile_neither_uses_nor_gives_it()
    {
        using TestUser root = TestUser.Root(server);
        using TestUser admin = await TestUser.AddAsync(server, "consoleAdmin");
        string policy = TestUser.NewName("policy");
        await root.Admin.PutPolicyAsync(
            policy, """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"admin:*"}]}"""u8.ToArray(), Cancellation);
        Assert.Equal("ExceedsOwnRights", await AddUserAsync(admin, () => SetPoliciesAsync(root, admin, policy)));
        Assert.Equal("AccessDenied", await AddUserAsync(admin, () => SetPoliciesAsync(root, admin, "readwrite")));
    }

    [Fact]
    public async Task Whoever_may_tag_an_object_by_its_tags_does_not_tag_the_one_that_took_its_place()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "mine", ("x-amz-tagging", "team=a"));
        using TestUser root = TestUser.Root(server);
        string policy = TestUser.NewName("policy");
        await root.Admin.PutPolicyAsync(
            policy,
            """
            {"Statement":{"Effect":"Allow","Action":"s3:PutObjectTagging","Resource":"*",
             "Condition":{"StringEquals":{"s3:ExistingObjectTag/team":"a"}}}}
            """u8.ToArray(),
            Cancellation);
        using TestUser user = await TestUser.AddAsync(server, policy);
        RawRequest request = new RawRequest("PUT", $"/{bucket}/k") { Query = "tagging", Signer = user.Signer }
            .WithText("<Tagging><TagSet><Tag><Key>team</Key><Value>a</Value></Tag></TagSet></Tagging>");
        Assert.Equal(200, (await ExchangeAsync(request, () => Task.CompletedTask)).Status);
        RawResponse late = await ExchangeAsync(
            request, () => server.Raw.PutAsync($"/{bucket}/k", "theirs", ("x-amz-tagging", "team=b")));
        Assert.Equal(409, late.Status);
    }

    private static Task SetPoliciesAsync(TestUser root, TestUser user, string policy) =>
        root.Admin.SetUserPoliciesAsync(new UserRequest { Name = user.Name, Policies = [policy] }, Cancellation);

    private Task<string?> AddUserAsync(TestUser author, Func<Task> meanwhile) => SendAsync(
        new RawRequest("POST", AdminPaths.Root + AdminPaths.Users) { Signer = author.Signer }
            .WithText($$"""{"name":"{{TestUser.NewName("late")}}","policies":["readwrite"]}"""),
        meanwhile);

    /// <summary>The code of the error; null when it was done.</summary>
    private async Task<string?> SendAsync(RawRequest request, Func<Task> meanwhile)
    {
        RawResponse response = await ExchangeAsync(request, meanwhile);
        return response.Status < 300 ? null : JsonElement.Parse(response.Text).GetProperty("code").GetString();
    }

    private async Task<RawResponse> ExchangeAsync(RawRequest request, Func<Task> meanwhile)
    {
        using RawConnection connection = await server.Raw.ConnectAsync();
        await connection.SendAsync(server.Raw.EncodeHead(request with { Headers = [("Expect", "100-continue")] }, out _));
        Assert.Equal(100, (await connection.ReceiveAsync()).Status);
        await meanwhile();
        await connection.SendAsync(request.Body);
        return await connection.ReceiveAsync();
    }
}
