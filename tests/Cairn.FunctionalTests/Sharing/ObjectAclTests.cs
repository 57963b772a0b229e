using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.Security;
using Xunit;

namespace Cairn.FunctionalTests.Sharing;

/// <summary>Method: objects get lists in every way that S3 has, and are then asked for without a signature.</summary>
public sealed class ObjectAclTests(S3Server server)
{
    private const string AllUsers = "http://acs.amazonaws.com/groups/global/AllUsers";

    private static readonly (string, string) PublicRead = ("x-amz-acl", "public-read");

    [Fact]
    public async Task A_public_object_is_read_by_everybody_and_nothing_else_is()
    {
        string bucket = await NewBucketAsync();
        Assert.Equal(200, (await server.Raw.PutAsync($"/{bucket}/open", "text", PublicRead)).Status);
        await server.Raw.PutAsync($"/{bucket}/closed", "text", ("x-amz-acl", "private"));
        await server.Raw.PutAsync($"/{bucket}/signed", "text", ("x-amz-acl", "authenticated-read"));

        Assert.Equal("text", (await AnonymousAsync("GET", $"/{bucket}/open")).Text);
        Assert.Equal(200, (await AnonymousAsync("HEAD", $"/{bucket}/open")).Status);
        foreach ((string method, string path, string query) in new[]
        {
            ("GET", "closed", ""), ("GET", "signed", ""), ("GET", "missing", ""), ("GET", "", ""), ("PUT", "open", ""),
            ("DELETE", "open", ""), ("GET", "open", "acl"), ("GET", "open", "tagging"), ("PUT", "open", "acl"),
        })
        {
            RawResponse refused = await AnonymousAsync(method, $"/{bucket}/{path}", query);
            Assert.Equal((403, "AccessDenied"), (refused.Status, refused.Code));
        }

        // Who may list a bucket may know that a key is missing.
        await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "acl", Headers = [PublicRead] });
        Assert.Equal((404, "NoSuchKey"), await AnswerAsync("GET", $"/{bucket}/missing"));
        Assert.Equal((403, "AccessDenied"), await AnswerAsync("GET", $"/{bucket}/closed"));
    }

    [Fact]
    public async Task A_list_is_put_and_comes_back_as_it_was()
    {
        string bucket = await NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/a", "text");
        RawRequest put = new("PUT", $"/{bucket}/a")
        {
            Query = "acl",
            Headers =
            [
                ("x-amz-grant-full-control", $"id=\"{Account.StoreCanonicalId}\""),
                ("x-amz-grant-read-acp", $"uri=\"{AllUsers}\""),
                ("x-amz-grant-write-acp", $"uri=\"{AllUsers}\""),
            ],
        };
        Assert.Equal(200, (await server.Raw.SendAsync(put)).Status);
        GetObjectAclResponse list = await server.Client.GetObjectAclAsync(new GetObjectAclRequest { BucketName = bucket, Key = "a" });
        Assert.Equal(
            [(Account.StoreCanonicalId, "FULL_CONTROL"), (AllUsers, "READ_ACP"), (AllUsers, "WRITE_ACP")],
            list.Grants.Select(grant => (grant.Grantee.URI ?? grant.Grantee.CanonicalUser, grant.Permission.Value)));

        // The list gives itself, and not the object.
        Assert.Equal((403, "AccessDenied"), await AnswerAsync("GET", $"/{bucket}/a"));
        RawResponse document = await AnonymousAsync("GET", $"/{bucket}/a", "acl");
        Assert.Equal(200, document.Status);
        string open = document.Text.Replace("READ_ACP", "READ", StringComparison.Ordinal);
        RawResponse opened = await server.Raw.SendAsync(
            new RawRequest("PUT", $"/{bucket}/a") { Query = "acl", IsSigned = false, Body = Encoding.UTF8.GetBytes(open) });
        Assert.Equal(200, opened.Status);
        Assert.Equal("text", (await AnonymousAsync("GET", $"/{bucket}/a")).Text);
        Assert.Equal(200, (await server.Raw.SendAsync(put with { Headers = [("x-amz-acl", "private")] })).Status);
        Assert.Equal((403, "AccessDenied"), await AnswerAsync("GET", $"/{bucket}/a"));
    }

    [Fact]
    public async Task Copies_uploads_and_forms_take_the_list_that_they_name_and_no_other()
    {
        string bucket = await NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/source", "text", PublicRead);
        await server.Raw.PutAsync($"/{bucket}/copy", "", ("x-amz-copy-source", $"/{bucket}/source"));
        await server.Raw.PutAsync($"/{bucket}/open-copy", "", ("x-amz-copy-source", $"/{bucket}/source"), PublicRead);
        Assert.Equal((403, "AccessDenied"), await AnswerAsync("GET", $"/{bucket}/copy"));
        Assert.Equal((200, null), await AnswerAsync("HEAD", $"/{bucket}/open-copy"));

        var begin = new InitiateMultipartUploadRequest { BucketName = bucket, Key = "upload", CannedACL = S3CannedACL.PublicRead };
        string upload = (await server.Client.InitiateMultipartUploadAsync(begin)).UploadId;
        using var bytes = new MemoryStream("text"u8.ToArray());
        UploadPartResponse part = await server.Client.UploadPartAsync(
            new UploadPartRequest { BucketName = bucket, Key = "upload", UploadId = upload, PartNumber = 1, InputStream = bytes });
        await server.Client.CompleteMultipartUploadAsync(new CompleteMultipartUploadRequest
        {
            BucketName = bucket, Key = "upload", UploadId = upload, PartETags = [new PartETag(1, part.ETag)],
        });
        Assert.Equal((200, null), await AnswerAsync("HEAD", $"/{bucket}/upload"));

        using var client = new HttpClient();
        using ByteArrayContent form = new UploadFormBuilder(bucket).With("key", "form").With("acl", "public-read").SignV4().Build();
        using HttpResponseMessage posted = await client.PostAsync(
            new Uri(server.Address, bucket), form, TestContext.Current.CancellationToken);
        Assert.Equal(204, (int)posted.StatusCode);
        Assert.Equal("meow", (await AnonymousAsync("GET", $"/{bucket}/form")).Text);
    }

    [Fact]
    public async Task Each_version_has_a_list_of_its_own()
    {
        string bucket = await NewBucketAsync();
        await server.Client.PutBucketVersioningAsync(new PutBucketVersioningRequest
        {
            BucketName = bucket, VersioningConfig = new S3BucketVersioningConfig { Status = VersionStatus.Enabled },
        });
        string? open = (await server.Raw.PutAsync($"/{bucket}/a", "open", PublicRead)).Header("x-amz-version-id");
        string? closed = (await server.Raw.PutAsync($"/{bucket}/a", "closed")).Header("x-amz-version-id");
        Assert.Equal((403, "AccessDenied"), await AnswerAsync("GET", $"/{bucket}/a"));
        Assert.Equal("open", (await AnonymousAsync("GET", $"/{bucket}/a", $"versionId={open}")).Text);
        Assert.Equal(403, (await AnonymousAsync("GET", $"/{bucket}/a", $"versionId={closed}")).Status);
    }

    [Fact]
    public async Task Lists_count_only_where_the_ownership_says_so()
    {
        string bucket = await NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/a", "text", PublicRead);
        await server.SetOwnershipAsync(bucket, "BucketOwnerEnforced");
        Assert.Equal((403, "AccessDenied"), await AnswerAsync("GET", $"/{bucket}/a"));
        Assert.DoesNotContain("AllUsers", (await server.Raw.GetAsync($"/{bucket}/a", "acl")).Text, StringComparison.Ordinal);
        RawResponse refused = await server.Raw.PutAsync($"/{bucket}/b", "text", PublicRead);
        Assert.Equal((400, "AccessControlListNotSupported"), (refused.Status, refused.Code));
        refused = await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}/a") { Query = "acl", Headers = [PublicRead] });
        Assert.Equal((400, "AccessControlListNotSupported"), (refused.Status, refused.Code));

        // As AWS does, the lists are found again when they count again.
        await server.SetOwnershipAsync(bucket, "ObjectWriter");
        Assert.Equal((200, null), await AnswerAsync("HEAD", $"/{bucket}/a"));
    }

    [Fact]
    public async Task Public_access_block_refuses_and_ignores_public_lists()
    {
        string bucket = await NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/a", "text", PublicRead);
        await server.Client.PutPublicAccessBlockAsync(new PutPublicAccessBlockRequest
        {
            BucketName = bucket,
            PublicAccessBlockConfiguration = new PublicAccessBlockConfiguration { BlockPublicAcls = true, IgnorePublicAcls = true },
        });
        Assert.Equal((403, "AccessDenied"), await AnswerAsync("GET", $"/{bucket}/a"));
        Assert.Equal(403, (await server.Raw.PutAsync($"/{bucket}/b", "text", PublicRead)).Status);
        Assert.Equal(403, (await server.Raw.SendAsync(
            new RawRequest("PUT", $"/{bucket}/a") { Query = "acl", Headers = [PublicRead] })).Status);
        Assert.Equal(200, (await server.Raw.PutAsync($"/{bucket}/b", "text", ("x-amz-acl", "private"))).Status);
    }

    [Fact]
    public async Task A_user_opens_objects_only_with_the_right_to_it_and_copies_what_is_open()
    {
        string bucket = await NewBucketAsync();
        string other = await NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/open", "text", PublicRead);
        await server.Raw.PutAsync($"/{bucket}/closed", "text");
        using TestUser user = await TestUser.AddWithAsync(
            server, $$"""{"Effect":"Allow","Action":"s3:PutObject","Resource":"arn:aws:s3:::{{other}}/*"}""");
        Assert.Equal(403, (await user.PutAsync($"/{other}/a", "a", PublicRead)).Status);
        Assert.Equal(200, (await user.PutAsync($"/{other}/a", "a", ("x-amz-acl", "private"))).Status);
        Assert.Equal("text", (await user.GetAsync($"/{bucket}/open")).Text);
        using TestUser root = TestUser.Root(server);
        var question = new AccessQuestion { User = user.Name, Action = "s3:GetObject", Resource = $"{bucket}/open" };
        Assert.Equal("AclAllows", (await root.Admin.ExplainAccessAsync(question, TestContext.Current.CancellationToken)).Reason);
        Assert.Equal(200, (await user.PutAsync($"/{other}/b", "", ("x-amz-copy-source", $"/{bucket}/open"))).Status);
        Assert.Equal(403, (await user.PutAsync($"/{other}/b", "", ("x-amz-copy-source", $"/{bucket}/closed"))).Status);
    }

    // The list is read before the object: in between, a writer can put a closed version in the place of the open one.
    [Fact]
    public async Task A_closed_version_is_not_read_by_the_list_of_the_open_one_before_it()
    {
        string path = $"/{await NewBucketAsync()}/a";
        using var stop = new CancellationTokenSource();
        Task writing = WriteAsync();
        try
        {
            for (int read = 0; read < 1_000; read++)
            {
                Assert.NotEqual("closed", (await AnonymousAsync("GET", path)).Text);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await writing;
        }

        async Task WriteAsync()
        {
            while (!stop.IsCancellationRequested)
            {
                ExpectWritten(await server.Raw.PutAsync(path, "open", PublicRead));
                ExpectWritten(await server.Raw.PutAsync(path, "closed"));
            }
        }

        // Readers settle writes that are under way. On a starved machine a writer that loses this race may get 503.
        static void ExpectWritten(RawResponse put) => Assert.True(put.Status is 200 or 503, put.Text);
    }

    [Fact]
    public async Task An_object_is_opened_to_one_other_account()
    {
        using TestTenant acme = await TestTenant.AddAsync(server);
        using TestTenant other = await TestTenant.AddAsync(server);
        string bucket = TestUser.NewName("theirs");
        Assert.Equal(200, (await acme.Root.PutAsync($"/{bucket}", "", ("x-amz-object-ownership", "ObjectWriter"))).Status);
        (string, string) grant = ("x-amz-grant-read", $"id=\"{other.Account.CanonicalId}\"");
        Assert.Equal(200, (await acme.Root.PutAsync($"/{bucket}/a", "text", grant)).Status);

        Assert.Equal("text", (await other.Root.GetAsync($"/{bucket}/a")).Text);
        Assert.Equal("text", (await acme.Root.GetAsync($"/{bucket}/a")).Text);
        Assert.Equal(403, (await server.Raw.GetAsync($"/{bucket}/a")).Status);
        Assert.Equal(403, (await AnonymousAsync("GET", $"/{bucket}/a")).Status);
        Assert.Equal(403, (await other.Root.PutAsync($"/{bucket}/a", "changed")).Status);
        RawResponse list = await acme.Root.GetAsync($"/{bucket}/a", "acl");
        Assert.Equal(acme.Account.CanonicalId, list.Xml.Elements().First().Elements().First().Value);
        Assert.Contains(other.Account.CanonicalId, list.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("x-amz-acl", "public-everything", 400, "InvalidArgument")]
    [InlineData("x-amz-grant-read", "id=\"0000\"", 400, "InvalidArgument")]
    [InlineData("x-amz-grant-read", "emailAddress=\"a@b.test\"", 400, "UnresolvableGrantByEmailAddress")]
    public async Task A_list_with_a_mistake_is_refused_before_the_object_is_made(string header, string value, int status, string code)
    {
        string bucket = await NewBucketAsync();
        RawResponse refused = await server.Raw.PutAsync($"/{bucket}/a", "text", (header, value));
        Assert.Equal((status, code), (refused.Status, refused.Code));
        Assert.Equal(404, (await server.Raw.GetAsync($"/{bucket}/a")).Status);
    }

    private async Task<string> NewBucketAsync()
    {
        string bucket = await server.NewBucketAsync();
        await server.SetOwnershipAsync(bucket, "ObjectWriter");
        return bucket;
    }

    private Task<RawResponse> AnonymousAsync(string method, string path, string query = "") =>
        server.Raw.SendAsync(new RawRequest(method, path) { Query = query, IsSigned = false });

    private async Task<(int Status, string? Code)> AnswerAsync(string method, string path)
    {
        RawResponse got = await AnonymousAsync(method, path);
        return (got.Status, got.Code);
    }
}
