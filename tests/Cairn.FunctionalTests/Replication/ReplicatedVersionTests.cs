using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Cairn.Client.Admin;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Identities;
using Cairn.Primitives.SigV4;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Replication;

/// <summary>Versions of another store are versions like any other, and only who may replicate can name ids and dates.</summary>
public sealed class ReplicatedVersionTests(S3Server server)
{
    private const string First = "11111111-2222-4333-8444-555555555551";
    private const string Second = "11111111-2222-4333-8444-555555555552";
    private const string Marker = "11111111-2222-4333-8444-555555555553";

    private static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";

    private static readonly DateTimeOffset Yesterday = DateTimeOffset.UtcNow.AddDays(-1);

    [Fact]
    public async Task Version_is_read_tagged_copied_and_deleted_by_the_id_that_it_had()
    {
        string path = await NewPathAsync();
        Assert.Equal((200, First), await PutAsync(path, First, Yesterday, "one"));
        Assert.Equal((200, Second), await PutAsync(path, Second, Yesterday.AddHours(1), "two"));
        Assert.Equal("one", (await server.Raw.GetAsync(path, $"versionId={First.ToUpperInvariant()}")).Text);
        Assert.Equal("two", (await server.Raw.GetAsync(path)).Text);

        RawRequest tagging = new RawRequest("PUT", path) { Query = $"tagging&versionId={First}" };
        Assert.Equal(200, (await server.Raw.SendAsync(
            tagging.WithText("<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>"))).Status);
        RawResponse head = await server.Raw.SendAsync(new RawRequest("HEAD", path) { Query = $"versionId={First}" });
        Assert.Equal(("1", First, "REPLICA"), (
            head.Header("x-amz-tagging-count"), head.Header("x-amz-version-id"), head.Header("x-amz-replication-status")));
        Assert.Equal(Yesterday.ToString("R", CultureInfo.InvariantCulture), head.Header("Last-Modified"));

        RawResponse copied = await server.Raw.PutAsync(path + "-copy", "", ("x-amz-copy-source", $"{path}?versionId={First}"));
        Assert.Equal((200, First), (copied.Status, copied.Header("x-amz-copy-source-version-id")));
        Assert.Equal("one", (await server.Raw.GetAsync(path + "-copy")).Text);

        string bucket = path.Split('/')[1];
        byte[] list = Encoding.UTF8.GetBytes($"<Delete><Object><Key>k</Key><VersionId>{First}</VersionId></Object></Delete>");
        RawResponse deleted = await server.Raw.SendAsync(new RawRequest("POST", $"/{bucket}")
        {
            Query = "delete",
            Headers = [("x-amz-checksum-sha256", Convert.ToBase64String(SHA256.HashData(list)))],
            Body = list,
        });
        Assert.Equal(First, deleted.Xml.Element(S3 + "Deleted")?.Element(S3 + "VersionId")?.Value);
        Assert.Equal((404, "NoSuchVersion"), await ErrorAsync("GET", path, $"versionId={First}"));
        Assert.Equal(204, (await server.Raw.SendAsync(new RawRequest("DELETE", path) { Query = $"versionId={Second}" })).Status);
        Assert.Equal((404, "NoSuchKey"), await ErrorAsync("GET", path, ""));
    }

    [Fact]
    public async Task Version_is_shared_by_the_id_that_it_had()
    {
        string path = await NewPathAsync();
        await PutAsync(path, First, Yesterday, "one");
        await PutAsync(path, Second, Yesterday.AddHours(1), "two");
        using AdminClient admin = new(new Cairn.Client.S3.S3ClientOptions
        {
            Endpoint = await server.StartAsync(new S3Options(), change: parts => parts with { PublicAddress = new(server.Address) }),
            AccessKey = S3Server.AccessKey,
            SecretKey = S3Server.SecretKey,
        });
        using HttpClient stranger = new();
        CancellationToken token = TestContext.Current.CancellationToken;
        ShareRequest request = new() { Bucket = path.Split('/')[1], Key = "k", Version = First, Seconds = 3600 };

        Assert.Equal("one", await stranger.GetStringAsync((await admin.CreateShareAsync(request, token)).Url, token));
        AdminException refusal =
            await Assert.ThrowsAsync<AdminException>(() => admin.CreateShareAsync(request with { Version = Marker }, token));
        Assert.Equal("NoSuchVersion", refusal.Code);
    }

    [Fact]
    public async Task Newer_writes_here_stand_above_and_older_versions_that_come_later_below()
    {
        string path = await NewPathAsync();
        await server.Raw.PutAsync(path, "here");
        await PutAsync(path, Second, Yesterday.AddHours(1), "two");
        await PutAsync(path, First, Yesterday, "one");
        await PutAsync(path, "null", Yesterday.AddHours(-1), "none");
        Assert.Equal("here", (await server.Raw.GetAsync(path)).Text);
        Assert.Equal([Second, First, "null"], (await ListAsync(path)).Skip(1));

        // One by one, so that each page begins with an id of the other store.
        string bucket = path.Replace("/k", "", StringComparison.Ordinal);
        RawResponse page = await server.Raw.GetAsync(bucket, $"versions&key-marker=k&version-id-marker={Second}");
        Assert.Equal([First, "null"], IdsOf(page.Xml));
    }

    [Fact]
    public async Task Version_of_the_next_moment_waits_for_it_and_what_is_written_afterwards_is_current()
    {
        string path = await NewPathAsync();
        Assert.Equal((200, First), await PutAsync(path, First, DateTimeOffset.UtcNow.AddSeconds(2), "of the next moment"));
        await server.Raw.PutAsync(path, "now");
        Assert.Equal("now", (await server.Raw.GetAsync(path)).Text);
        RawResponse refused = await SendAsync(path, Second, DateTimeOffset.UtcNow.AddHours(1), "x");
        Assert.Equal((400, "InvalidArgument"), (refused.Status, refused.Code));
        Assert.Contains("clock", refused.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Null_version_gives_way_to_a_younger_one_and_comes_back_after_it_was_deleted()
    {
        string path = await NewPathAsync();
        await PutAsync(path, "null", Yesterday.AddHours(1), "second");
        Assert.Equal(412, (await SendAsync(path, "null", Yesterday, "first")).Status);
        Assert.Equal(200, (await SendAsync(path, "null", Yesterday.AddHours(2), "third")).Status);
        Assert.Equal("third", (await server.Raw.GetAsync(path)).Text);
        await PutAsync(path, First, Yesterday.AddHours(3), "younger");
        Assert.Equal(204, (await server.Raw.SendAsync(new RawRequest("DELETE", path) { Query = "versionId=null" })).Status);
        Assert.Equal(200, (await SendAsync(path, "null", Yesterday, "first")).Status);
        Assert.Equal([First, "null"], await ListAsync(path));
        Assert.Equal("younger", (await server.Raw.GetAsync(path)).Text);
    }

    [Fact]
    public async Task Marker_that_comes_again_stays_and_with_another_date_it_is_removed()
    {
        string path = await NewPathAsync();
        await PutAsync(path, First, Yesterday, "x");
        foreach ((int hours, int versions) in new[] { (1, 2), (1, 2), (2, 1) })
        {
            RawResponse marked = await SendAsync(
                server.Signer, "DELETE", path, Marker, Yesterday.AddHours(hours), "", ("x-minio-source-deletemarker", "true"));
            Assert.Equal((204, versions), (marked.Status, (await ListAsync(path)).Length));
        }

        Assert.Equal("x", (await server.Raw.GetAsync(path)).Text);
    }

    [Fact]
    public async Task Version_id_is_unique_whatever_date_comes_with_it()
    {
        string path = await NewPathAsync();
        await PutAsync(path, First, Yesterday, "one");
        Assert.Equal(412, (await SendAsync(path, First, Yesterday.AddHours(1), "two")).Status);
        Assert.Equal([First], await ListAsync(path));
    }

    [Fact]
    public async Task An_encrypted_version_that_comes_again_brings_its_new_tags()
    {
        string path = await NewPathAsync();
        (string, string) encrypted = ("x-amz-server-side-encryption", "AES256");
        Assert.Equal(200, (await SendAsync(path, First, Yesterday, "one", encrypted)).Status);
        Assert.Equal(412, (await SendAsync(path, First, Yesterday, "one", encrypted, ("x-amz-tagging", "case=17"))).Status);
        RawResponse tags = await server.Raw.SendAsync(new RawRequest("GET", path) { Query = "tagging" });
        Assert.Contains("<Value>17</Value>", tags.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Replica_gets_no_default_retention_and_may_name_a_checksum_type_alone()
    {
        string path = await NewPathAsync(hasLock: true);
        await server.Raw.SendAsync(new RawRequest("PUT", path[..^2]) { Query = "object-lock" }.WithText("""
            <ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>
            <Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Years>7</Years></DefaultRetention></Rule></ObjectLockConfiguration>
            """));
        await PutAsync(path, First, Yesterday, "x");
        Assert.Null((await server.Raw.GetAsync(path)).Header("x-amz-object-lock-mode"));

        (string, string) replicates = ("x-minio-source-replication-request", "true");
        RawResponse begun = await server.Raw.SendAsync(new RawRequest("POST", path)
        {
            Query = $"uploads&versionId={Second}", Headers = [replicates, ("x-amz-checksum-type", "COMPOSITE")],
        });
        string upload = $"uploadId={begun.Xml.Element(S3 + "UploadId")!.Value}";
        RawResponse part = await server.Raw.SendAsync(new RawRequest("PUT", path) { Query = $"partNumber=1&{upload}" }.WithText("y"));
        RawRequest completion = new("POST", path)
        {
            Query = upload,
            Headers = [replicates, ("x-amz-checksum-type", "COMPOSITE"), ("x-minio-source-mtime", $"{DateTime.UtcNow:O}")],
        };
        string parts = $"<Part><PartNumber>1</PartNumber><ETag>{part.Header("ETag")}</ETag>"
            + "<ChecksumCRC32C>W1esWg==</ChecksumCRC32C></Part>";
        await server.Raw.SendAsync(completion.WithText($"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>"));
        RawResponse read = await server.Raw.GetAsync(path);
        Assert.Equal((Second, null), (read.Header("x-amz-version-id"), read.Header("x-amz-object-lock-mode")));

        await server.Raw.PutAsync(path, "written here");
        Assert.Equal("COMPLIANCE", (await server.Raw.GetAsync(path)).Header("x-amz-object-lock-mode"));
    }

    [Fact]
    public async Task Mark_of_replication_does_not_count_toward_the_limit_of_metadata()
    {
        string path = await NewPathAsync();
        (string, string) full = ("x-amz-meta-note", new string('n', 2044));
        Assert.Equal(200, (await server.Raw.PutAsync(path, "x", full, ("x-amz-meta-cairn-replica", new string('m', 130)))).Status);
        Assert.Equal(400, (await server.Raw.PutAsync(path, "x", full, ("x-amz-meta-cairn-replica", new string('m', 300)))).Status);
    }

    [Fact]
    public async Task Object_lock_protects_what_another_store_deletes_and_loosens()
    {
        string path = await NewPathAsync(hasLock: true);
        string tomorrow = DateTimeOffset.UtcNow.AddDays(1).ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);
        (string, string)[] compliance =
        [
            ("x-amz-object-lock-mode", "COMPLIANCE"),
            ("x-amz-object-lock-retain-until-date", tomorrow),
        ];
        Assert.Equal(200, (await SendAsync(path, First, Yesterday, "kept", compliance)).Status);
        RawRequest purge = new("DELETE", path) { Query = $"versionId={First}", Headers = [("x-minio-source-replication-request", "true")] };
        Assert.Equal((403, "AccessDenied"), Outcome(await server.Raw.SendAsync(purge)));
        RawResponse loosened = await SendAsync(
            path,
            First,
            Yesterday,
            "",
            ("x-amz-copy-source", $"{path}?versionId={First}"),
            ("x-amz-object-lock-mode", ""),
            ("x-amz-object-lock-retain-until-date", ""));
        Assert.Equal((403, "AccessDenied"), Outcome(loosened));
        Assert.Equal("kept", (await server.Raw.GetAsync(path, $"versionId={First}")).Text);
    }

    [Theory]
    [InlineData("s3:PutObject", 403)]
    [InlineData("s3:ReplicateObject", 403)]
    [InlineData("s3:PutObject\",\"s3:ReplicateObject", 200)]
    public async Task Ids_and_dates_take_the_right_to_write_and_the_right_to_replicate(string actions, int status)
    {
        string path = await NewPathAsync();
        using TestUser user = await TestUser.AddWithAsync(server, $$"""{"Effect":"Allow","Action":["{{actions}}"],"Resource":"*"}""");
        Assert.Equal(status, (await SendAsync(user.Signer, "PUT", path, First, Yesterday, "x")).Status);
        Assert.Equal(status == 200 ? 1 : 0, (await ListAsync(path)).Length);
    }

    [Theory]
    [InlineData("s3:DeleteObject", 403)]
    [InlineData("s3:ReplicateDelete", 403)]
    [InlineData("s3:DeleteObject\",\"s3:ReplicateDelete", 204)]
    public async Task Delete_markers_and_purges_take_the_right_to_delete_and_the_right_to_replicate_deletes(string actions, int status)
    {
        string path = await NewPathAsync();
        await PutAsync(path, First, Yesterday, "x");
        using TestUser user = await TestUser.AddWithAsync(server, $$"""{"Effect":"Allow","Action":["{{actions}}"],"Resource":"*"}""");
        RawResponse marked = await SendAsync(
            user.Signer, "DELETE", path, Marker, Yesterday, "", ("x-minio-source-deletemarker", "true"));
        Assert.Equal(status, marked.Status);
        Assert.Equal(status, (await SendAsync(user.Signer, "DELETE", path, First, Yesterday, "")).Status);
        Assert.Equal(status == 204 ? [Marker] : [First], await ListAsync(path));
    }

    [Fact]
    public async Task What_a_policy_denies_stays_denied_to_who_may_replicate()
    {
        string path = await NewPathAsync();
        await PutAsync(path, First, Yesterday, "x");
        using TestUser user = await TestUser.AddWithAsync(server, """
            {"Effect":"Allow","Action":"s3:*","Resource":"*"},
            {"Effect":"Deny","Action":["s3:DeleteObjectVersion","s3:PutObjectTagging"],"Resource":"*"}
            """);
        Assert.Equal(403, (await SendAsync(user.Signer, "DELETE", path, First, Yesterday, "")).Status);
        Assert.Equal(403, (await SendAsync(user.Signer, "PUT", path, Second, Yesterday, "x", ("x-amz-tagging", "a=b"))).Status);
        Assert.Equal([First], await ListAsync(path));
    }

    [Theory]
    [InlineData("versionId=7", "x-minio-source-mtime", "2026-01-01T00:00:00Z", "versionId")]
    [InlineData("versionId=00000000-0000-0000-0000-000000000000", "x-minio-source-mtime", "2026-01-01T00:00:00Z", "versionId")]
    [InlineData("versionId=" + First, "x-minio-source-mtime", "yesterday", "x-minio-source-mtime")]
    [InlineData("versionId=" + First, "x-amz-meta-a", "b", "x-minio-source-mtime")]
    public async Task Request_without_a_good_id_and_date_is_refused_by_the_name_of_what_is_wrong(
        string query, string name, string value, string wrong)
    {
        string path = await NewPathAsync();
        RawResponse refused = await server.Raw.SendAsync(new RawRequest("PUT", path)
        {
            Query = query,
            Headers = [("x-minio-source-replication-request", "true"), (name, value)],
        }.WithText("x"));
        Assert.Equal((400, "InvalidArgument", wrong), (refused.Status, refused.Code, refused.Xml.Element("ArgumentName")?.Value));
    }

    [Fact]
    public async Task Bucket_without_versioning_is_refused_with_the_way_out()
    {
        string bucket = await server.NewBucketAsync();
        RawResponse refused = await SendAsync($"/{bucket}/k", First, Yesterday, "x");
        Assert.Equal((409, "InvalidBucketState"), (refused.Status, refused.Code));
        Assert.Contains("versioning", refused.Text, StringComparison.Ordinal);
    }

    private static (int, string?) Outcome(RawResponse response) => (response.Status, response.Code);

    private async Task<string> NewPathAsync(bool hasLock = false)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "versioning" }
            .WithText("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"));
        if (hasLock)
        {
            await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "object-lock" }
                .WithText("<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>"));
        }

        return $"/{bucket}/k";
    }

    private async Task<(int Status, string? Version)> PutAsync(string path, string version, DateTimeOffset modified, string body)
    {
        RawResponse put = await SendAsync(path, version, modified, body);
        return (put.Status, put.Header("x-amz-version-id"));
    }

    private Task<RawResponse> SendAsync(
        string path, string version, DateTimeOffset modified, string body, params (string Name, string Value)[] headers) =>
        SendAsync(server.Signer, "PUT", path, version, modified, body, headers);

    private Task<RawResponse> SendAsync(
        SigV4Signer signer,
        string method,
        string path,
        string version,
        DateTimeOffset modified,
        string body,
        params (string Name, string Value)[] headers) => server.Raw.SendAsync(new RawRequest(method, path)
    {
        Query = $"versionId={version}",
        Signer = signer,
        Headers =
        [
            ("x-minio-source-replication-request", "true"),
            ("x-minio-source-mtime", modified.UtcDateTime.ToString("O", CultureInfo.InvariantCulture)),
            .. headers,
        ],
        Body = Encoding.UTF8.GetBytes(body),
    });

    private async Task<(int, string?)> ErrorAsync(string method, string path, string query) =>
        Outcome(await server.Raw.SendAsync(new RawRequest(method, path) { Query = query }));

    private async Task<string[]> ListAsync(string path) =>
        IdsOf((await server.Raw.GetAsync(path.Replace("/k", "", StringComparison.Ordinal), "versions")).Xml);

    private static string[] IdsOf(XElement listing) =>
        [.. listing.Elements().Select(row => row.Element(S3 + "VersionId")?.Value).OfType<string>()];
}
