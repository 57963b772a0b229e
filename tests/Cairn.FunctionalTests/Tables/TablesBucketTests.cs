using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

public sealed class TablesBucketTests
{
    private const string File = "/cairn-tables/tables/id/file";
    private const string General = """{"Effect":"Allow","Action":"s3:*","Resource":"arn:aws:s3:::*"}""";
    private const string Named = """{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::cairn-tables/*"}""";

    [Fact]
    public async Task An_administrator_cannot_act_as_or_readmit_a_user_whom_the_bucket_policy_admits()
    {
        const string HelpDesk = General + """,{"Effect":"Allow","Action":["admin:*Policy","admin:*User","admin:CreateServiceAccount"]}""";
        const string Suspension = """{"Effect":"Deny","Action":"s3:*","Resource":"*"}""";
        await using S3Server server = new();
        await server.InitializeAsync();
        using TestUser root = TestUser.Root(server), helpDesk = await TestUser.AddWithAsync(server, HelpDesk),
            owner = await TestUser.AddWithAsync(server, $"{HelpDesk},{Named}"),
            engine = await TestUser.AddWithAsync(server, Suspension), ordinary = await TestUser.AddAsync(server);
        await root.PutAsync("/cairn-tables", "");
        Assert.Equal(204, (await root.PutPolicyAsync("cairn-tables", $$"""
            {"Statement":[{"Principal":{"AWS":["arn:aws:iam:::user/{{engine.Name}}","arn:aws:iam:::user/future"]},{{Named[1..]}}]}
            """)).Status);
        string policy = (await root.Admin.ListUsersAsync(default)).Single(user => user.Name == engine.Name).Policies[0];
        await helpDesk.Admin.CreateKeyAsync(new() { User = ordinary.Name }, default);
        foreach (Func<AdminClient, Task> change in new Func<AdminClient, Task>[]
        {
            admin => admin.CreateKeyAsync(new() { User = engine.Name }, default),
            admin => admin.DetachPolicyAsync(new() { Policy = policy, User = engine.Name }, default),
            admin => admin.AddUserAsync(new() { Name = "future" }, default),
        })
        {
            Assert.Contains("s3:GetObject", (await Assert.ThrowsAsync<AdminException>(() => change(helpDesk.Admin))).Message);
            await change(owner.Admin);
        }
    }

    [Fact]
    public async Task A_new_store_is_closed_and_an_upgraded_one_stays_open_until_it_is_closed()
    {
        await using S3Server server = new();
        await server.InitializeAsync();
        using TestUser root = TestUser.Root(server), general = await TestUser.AddAsync(server, "readwrite"),
            named = await TestUser.AddWithAsync(server, Named),
            granter = await TestUser.AddWithAsync(server, General + """,{"Effect":"Allow","Action":"admin:*Policy"}""");
        Assert.False(server.Store.Layout.IsNew);
        Assert.Equal(403, (await general.PutAsync("/cairn-tables", "")).Status);
        Assert.Equal(200, (await root.PutAsync("/cairn-tables", "")).Status);
        Assert.Equal(200, (await root.PutAsync(File, "rows")).Status);
        Assert.Equal(403, (await general.GetAsync(File)).Status);

        string policy = (await root.Admin.ListUsersAsync(default)).Single(user => user.Name == named.Name).Policies[0];
        AdminException refusal = await Assert.ThrowsAsync<AdminException>(
            () => granter.Admin.AttachPolicyAsync(new() { Policy = policy, User = granter.Name }, default));
        Assert.Contains("s3:GetObject", refusal.Message);

        // A store that an earlier release created does not have this document.
        await server.Store.Documents.DeleteAsync("tables/closed", default);
        Assert.Equal(200, (await general.GetAsync(File)).Status);
        await root.Admin.AddGroupAsync(new() { Name = "staff", Policies = ["readonly"] }, default);
        await root.Admin.RemoveUserAsync(granter.Name, default);
        KeyReceipt key =
            await root.Admin.CreateKeyAsync(new() { Policy = JsonElement.Parse($$"""{"Statement":[{{General}}]}""") }, default);
        Advice advice = Assert.Single((await root.Admin.GetDoctorAsync(default)).Checks.Single(check => check.Name == "tables").Findings);
        Assert.EndsWith($": user {general.Name}, group staff, root's access key {key.AccessKey}.", advice.Message);

        await Assert.ThrowsAsync<AdminException>(() => general.Admin.CloseTablesBucketAsync(default));
        await root.Admin.CloseTablesBucketAsync(default);
        await root.Admin.CloseTablesBucketAsync(default);
        Assert.DoesNotContain((await root.Admin.GetDoctorAsync(default)).Checks, check => check.Name == "tables");
        using TestUser limitedRoot = new(server, key.AccessKey!, key.SecretKey!);
        Assert.Equal(200, (await named.GetAsync(File)).Status);
        Assert.Equal(403, (await limitedRoot.GetAsync(File)).Status);
        Assert.Equal(403, (await general.GetAsync("/cairn-tables")).Status);
        Assert.Equal(403, (await general.PutPolicyAsync("cairn-tables", "{}")).Status);
        Assert.Equal(403, (await general.PutAsync($"/{await server.NewBucketAsync()}/copy", "", ("x-amz-copy-source", File))).Status);
    }
}
