using System.Xml.Linq;
using Cairn.Admin.Calls;
using Cairn.Admin.Routing;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Sharing;
using Cairn.Security;
using Xunit;

namespace Cairn.FunctionalTests.Identities;

/// <summary>Method: accounts that root of the store adds; each asks the S3 and the admin API for what belongs to another one.</summary>
public sealed class AccountTests(S3Server server)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Accounts_see_nothing_of_each_other()
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        using TestTenant other = await TestTenant.AddAsync(server);
        using TestUser root = TestUser.Root(server);
        using TestUser user = await TestUser.AddAsync(server, "consoleAdmin");
        string bucket = await acme.AddBucketAsync();
        string ours = await server.NewBucketAsync();
        Assert.Equal("content of a", (await acme.Root.GetAsync($"/{bucket}/a")).Text);
        Assert.Equal([bucket], BucketsOf(await acme.Root.GetAsync("/")));
        Assert.Empty(BucketsOf(await other.Root.GetAsync("/")));
        Assert.DoesNotContain(bucket, BucketsOf(await root.GetAsync("/")));
        AssertDenied(await acme.Root.GetAsync($"/{ours}"));
        foreach (TestUser stranger in (TestUser[])[other.Root, root, user])
        {
            AssertDenied(await stranger.GetAsync($"/{bucket}/a"));
            AssertDenied(await stranger.GetAsync($"/{bucket}"));
            AssertDenied(await stranger.GetAsync($"/{bucket}", "acl"));
            AssertDenied(await stranger.PutAsync($"/{bucket}/a", "changed"));
            AssertDenied(await stranger.DeleteAsync($"/{bucket}/a"));
            AssertDenied(await stranger.DeleteAsync($"/{bucket}"));
            Assert.Equal("BucketAlreadyExists", (await stranger.PutAsync($"/{bucket}", "")).Code);

            // The source of a copy is asked for like any other object.
            AssertDenied(await stranger.PutAsync($"/{ours}/copy", "", ("x-amz-copy-source", $"/{bucket}/a")));
        }

        Assert.Equal("NoSuchBucket", (await other.Root.GetAsync("/nobody-has-this-one/a")).Code);
        Assert.Equal("NoSuchBucket", (await other.Root.PutAsync("/nobody-has-this-one/a", "a")).Code);
    }

    [Fact]
    public async Task A_bucket_policy_opens_exactly_what_it_names_to_another_account()
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        using TestTenant other = await TestTenant.AddAsync(server);
        using TestUser root = TestUser.Root(server);
        string bucket = await acme.AddBucketAsync();
        await acme.ShareAsync(bucket, other.Id);
        Assert.Equal("content of b", (await other.Root.GetAsync($"/{bucket}/shared/b")).Text);
        RawResponse listing = await other.Root.GetAsync($"/{bucket}", "prefix=shared/");
        Assert.Equal("shared/b", Assert.Single(Find(listing.Xml, "Key")));
        AssertDenied(await other.Root.GetAsync($"/{bucket}"));
        AssertDenied(await other.Root.GetAsync($"/{bucket}/a"));
        AssertDenied(await other.Root.PutAsync($"/{bucket}/shared/b", "changed"));
        AssertDenied(await other.Root.PutPolicyAsync(bucket, "{}"));
        AssertDenied(await root.GetAsync($"/{bucket}/shared/b"));

        // Both sides have to allow it: a user of the other account needs a policy of its own.
        KeyReceipt nobody = await other.Root.Admin.AddUserAsync(new UserRequest { Name = "nobody" }, Cancellation);
        KeyReceipt reader = await other.Root.Admin.AddUserAsync(new UserRequest { Name = "reader", Policies = ["readonly"] }, Cancellation);
        AssertDenied(await new TestUser(server, nobody.AccessKey!, nobody.SecretKey!).GetAsync($"/{bucket}/shared/b"));
        Assert.Equal(200, (await new TestUser(server, reader.AccessKey!, reader.SecretKey!).GetAsync($"/{bucket}/shared/b")).Status);
    }

    [Fact]
    public async Task Root_of_the_store_can_mend_a_bucket_of_an_account_through_its_policy()
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        using TestUser root = TestUser.Root(server);
        string bucket = await acme.AddBucketAsync();
        Assert.Equal(204, (await acme.Root.PutPolicyAsync(bucket, $$"""
            {"Statement":{"Effect":"Deny","Principal":"*","Action":"s3:*",
             "Resource":["arn:aws:s3:::{{bucket}}","arn:aws:s3:::{{bucket}}/*"]} }
            """)).Status);
        AssertDenied(await acme.Root.GetAsync($"/{bucket}/a"));
        AssertDenied(await root.GetAsync($"/{bucket}/a"));
        Assert.Contains("Deny", (await root.GetAsync($"/{bucket}", "policy")).Text, StringComparison.Ordinal);

        Assert.Equal(204, (await root.PutPolicyAsync(bucket, $$"""
            {"Statement":{"Effect":"Allow","Principal":{"AWS":"{{Account.StoreId}}"},"Action":"s3:*",
             "Resource":["arn:aws:s3:::{{bucket}}","arn:aws:s3:::{{bucket}}/*"]} }
            """)).Status);
        Assert.Equal("content of a", (await acme.Root.GetAsync($"/{bucket}/a")).Text);
        Assert.Equal("content of a", (await root.GetAsync($"/{bucket}/a")).Text);
        Assert.Equal(204, (await root.DeleteAsync($"/{bucket}/a")).Status);
    }

    [Fact]
    public async Task Answers_name_the_account_that_owns_the_bucket()
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        string bucket = await acme.AddBucketAsync();
        string ours = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{ours}/a", "a");
        foreach ((string path, string query) in ((string, string)[])
            [("/", ""), ($"/{bucket}", ""), ($"/{bucket}", "list-type=2&fetch-owner=true"), ($"/{bucket}", "versions"),
            ($"/{bucket}", "acl"), ($"/{bucket}/a", "acl")])
        {
            Assert.All(OwnersOf(await acme.Root.GetAsync(path, query)), id => Assert.Equal(acme.Account.CanonicalId, id));
            Assert.All(
                OwnersOf(await server.Raw.GetAsync(path.Replace(bucket, ours, StringComparison.Ordinal), query)),
                id => Assert.Equal(Account.StoreCanonicalId, id));
        }

        foreach ((string owner, int status) in ((string, int)[])
            [(acme.Id, 200), (acme.Account.CanonicalId, 200), (Account.StoreId, 403), ("acme", 400)])
        {
            RawResponse put = await acme.Root.PutAsync($"/{bucket}/c", "c", ("x-amz-expected-bucket-owner", owner));
            Assert.Equal(status, put.Status);
        }
    }

    [Fact]
    public async Task Root_of_an_account_administers_its_users_and_nothing_of_the_store()
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        using TestUser root = TestUser.Root(server);
        KeyReceipt receipt = await acme.Root.Admin.AddUserAsync(
            new UserRequest { Name = "alice", Policies = ["consoleAdmin"] }, Cancellation);
        using TestUser alice = new(server, receipt.AccessKey!, receipt.SecretKey!);
        Assert.Equal("alice", Assert.Single(await alice.Admin.ListUsersAsync(Cancellation)).Name);
        Assert.DoesNotContain(await root.Admin.ListUsersAsync(Cancellation), user => user.AccessKeys.Contains(receipt.AccessKey));
        string bucket = await acme.AddBucketAsync();
        Assert.Equal("content of a", (await alice.GetAsync($"/{bucket}/a")).Text);

        AdminOperation[] ofStore = [.. AdminTable.Rows.Where(row => !row.IsOfAccount)];
        Assert.Contains(ofStore, row => row.Name == "RestartNode");
        Assert.Contains(ofStore, row => row.Name == "AddAccount");
        foreach (AdminOperation row in ofStore)
        {
            foreach (TestUser tenant in (TestUser[])[acme.Root, alice])
            {
                RawResponse answer = await server.Raw.SendAsync(
                    new RawRequest(row.Method, AdminPaths.Root + row.Path) { Query = $"id={acme.Id}&name=x", Signer = tenant.Signer });
                Assert.Equal((row.Name, 403), (row.Name, answer.Status));
            }
        }

        // Whoever may do everything by his policies is still not root of the store.
        using TestUser administrator = await TestUser.AddAsync(server, "consoleAdmin");
        AdminException denied = await Assert.ThrowsAsync<AdminException>(() => administrator.Admin.ListAccountsAsync(Cancellation));
        Assert.Equal("AccessDenied", denied.Code);
    }

    [Fact]
    public async Task Access_keys_of_an_account_are_named_by_the_server()
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        AdminException refused = await Assert.ThrowsAsync<AdminException>(() => acme.Root.Admin.CreateKeyAsync(
            new KeyRequest { AccessKey = "mykey", SecretKey = "some secret" }, Cancellation));
        Assert.Equal("InvalidName", refused.Code);

        // A new key for the root itself, with which it can remove the one before.
        KeyReceipt key = await acme.Root.Admin.CreateKeyAsync(new KeyRequest(), Cancellation);
        using TestUser renewed = new(server, key.AccessKey!, key.SecretKey!);
        await renewed.Admin.RemoveKeyAsync(acme.Root.AccessKey, Cancellation);
        Assert.Equal("InvalidAccessKeyId", (await acme.Root.GetAsync("/")).Code);
        Assert.Equal(200, (await renewed.GetAsync("/")).Status);

        using TestUser root = TestUser.Root(server);
        AccountReceipt further = await root.Admin.AddAccountKeyAsync(acme.Id, isOnly: false, Cancellation);
        Assert.Equal(200, (await new TestUser(server, further.AccessKey, further.SecretKey).GetAsync("/")).Status);
        Assert.Equal(200, (await renewed.GetAsync("/")).Status);
        AccountReceipt only = await root.Admin.AddAccountKeyAsync(acme.Id, isOnly: true, Cancellation);
        Assert.Equal(200, (await new TestUser(server, only.AccessKey, only.SecretKey).GetAsync("/")).Status);
        Assert.Equal("InvalidAccessKeyId", (await renewed.GetAsync("/")).Code);
    }

    [Fact]
    public async Task An_account_is_removed_only_when_its_buckets_are()
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        using TestUser root = TestUser.Root(server);
        string bucket = await acme.AddBucketAsync();
        AccountReport report = Assert.Single(await root.Admin.ListAccountsAsync(Cancellation), account => account.Id == acme.Id);
        Assert.Equal(("acme", true), (report.Name, report.IsEnabled));
        Assert.Equal([bucket], report.Buckets);
        AdminException refused = await Assert.ThrowsAsync<AdminException>(() => root.Admin.RemoveAccountAsync(acme.Id, Cancellation));
        Assert.Equal("AccountInUse", refused.Code);
        Assert.Contains(bucket, refused.Message, StringComparison.Ordinal);

        await root.Admin.DisableAccountAsync(acme.Id, Cancellation);
        Assert.Equal("InvalidAccessKeyId", (await acme.Root.GetAsync($"/{bucket}/a")).Code);
        await root.Admin.EnableAccountAsync(acme.Id, Cancellation);
        foreach (string path in (string[])[$"/{bucket}/a", $"/{bucket}/shared/b", $"/{bucket}"])
        {
            Assert.Equal(204, (await acme.Root.DeleteAsync(path)).Status);
        }

        await root.Admin.RemoveAccountAsync(acme.Id, Cancellation);
        Assert.Equal("InvalidAccessKeyId", (await acme.Root.GetAsync("/")).Code);
        refused = await Assert.ThrowsAsync<AdminException>(() => root.Admin.RemoveAccountAsync(acme.Id, Cancellation));
        Assert.Equal("NoSuchAccount", refused.Code);
        refused = await Assert.ThrowsAsync<AdminException>(() => root.Admin.RemoveAccountAsync(Account.StoreId, Cancellation));
        Assert.Equal("InvalidRequest", refused.Code);
    }

    [Fact]
    public async Task An_access_control_list_opens_a_bucket_to_the_account_that_it_names()
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        using TestTenant other = await TestTenant.AddAsync(server);
        using TestTenant third = await TestTenant.AddAsync(server);
        string bucket = TestUser.NewName("listed");
        RawResponse made = await acme.Root.PutAsync(
            $"/{bucket}",
            "",
            ("x-amz-object-ownership", "ObjectWriter"),
            ("x-amz-grant-read", $"id=\"{other.Account.CanonicalId}\""),
            ("x-amz-grant-full-control", $"id=\"{acme.Account.CanonicalId}\""));
        Assert.Equal(200, made.Status);
        Assert.Equal(200, (await acme.Root.PutAsync($"/{bucket}/a", "a")).Status);
        Assert.Equal(["a"], Find((await other.Root.GetAsync($"/{bucket}")).Xml, "Key"));
        AssertDenied(await other.Root.GetAsync($"/{bucket}/a"));
        AssertDenied(await third.Root.GetAsync($"/{bucket}"));
        XElement list = (await acme.Root.GetAsync($"/{bucket}", "acl")).Xml;
        Assert.Equal(acme.Account.CanonicalId, Find(list, "ID").First());
        Assert.Contains(other.Id, Find(list, "DisplayName"));
        Assert.Equal("InvalidArgument", (await acme.Root.PutAsync(
            $"/{bucket}-2", "", ("x-amz-object-ownership", "ObjectWriter"), ("x-amz-grant-read", "id=\"nobody\""))).Code);
    }

    [Fact]
    public async Task Links_and_forms_count_for_the_account_that_signed_them()
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        string bucket = await acme.AddBucketAsync();
        string ours = await server.NewBucketAsync();
        string link = server.Raw.Presign(new RawRequest("GET", $"/{bucket}/a") { Signer = acme.Root.Signer }, TimeSpan.FromMinutes(1));
        Assert.Equal(
            "content of a", (await server.Raw.SendAsync(new RawRequest("GET", $"/{bucket}/a") { Query = link, IsSigned = false })).Text);
        using var client = new HttpClient();
        foreach ((string target, int status) in ((string, int)[])[(bucket, 204), (ours, 403)])
        {
            UploadFormBuilder form = new(target) { AccessKey = acme.Root.AccessKey, SecretKey = acme.Root.SecretKey };
            HttpResponseMessage answer = await client.PostAsync(
                new Uri(server.Address, target), form.With("key", "form").SignV4().Build(), Cancellation);
            Assert.Equal(status, (int)answer.StatusCode);
        }
    }

    [Theory]
    [InlineData("policy", "")]
    [InlineData("tagging", "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>")]
    public async Task A_request_that_began_in_ones_own_bucket_does_not_end_in_that_of_the_next_owner(string setting, string document)
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        using TestTenant other = await TestTenant.AddAsync(server);
        string bucket = TestUser.NewName("passed-on");
        Assert.Equal(200, (await acme.Root.PutAsync($"/{bucket}", "")).Status);
        document = document.Length > 0 ? document : $$"""
            {"Statement":{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::{{bucket}}/*"} }
            """;
        RawRequest request = new RawRequest("PUT", $"/{bucket}")
        {
            Query = setting,
            Signer = acme.Root.Signer,
            Headers = [("Expect", "100-continue")],
        }.WithText(document);
        using RawConnection connection = await server.Raw.ConnectAsync();
        await connection.SendAsync(server.Raw.EncodeHead(request, out _));
        Assert.Equal(100, (await connection.ReceiveAsync()).Status);

        Assert.Equal(204, (await acme.Root.DeleteAsync($"/{bucket}")).Status);
        Assert.Equal(200, (await other.Root.PutAsync($"/{bucket}", "")).Status);
        await connection.SendAsync(request.Body);
        Assert.Equal("NoSuchBucket", (await connection.ReceiveAsync()).Code);
        Assert.Equal(404, (await other.Root.GetAsync($"/{bucket}", setting)).Status);
    }

    private static void AssertDenied(RawResponse answer) => Assert.Equal((403, "AccessDenied"), (answer.Status, answer.Code));

    private static IEnumerable<string> Find(XElement document, string name) =>
        document.Descendants().Where(element => element.Name.LocalName == name).Select(element => element.Value);

    private static IEnumerable<string> BucketsOf(RawResponse answer) => Find(answer.Xml, "Name");

    private static string[] OwnersOf(RawResponse answer)
    {
        string[] owners = [.. Find(answer.Xml, "ID")];
        Assert.NotEmpty(owners);
        return owners;
    }
}
