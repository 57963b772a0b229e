using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>Method: archives as MinIO's client writes them, with names that no other session has, are imported.</summary>
[Trait("suite", "system")]
public sealed class ImportTests(ClientNode node) : ClientSession(node)
{
    private const string ReadAll =
        """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:GetObject"],"Resource":["arn:aws:s3:::*"]}]}""";

    private const int Findings = 4;

    private const int Failure = 1;

    [Fact]
    public async Task Users_come_with_their_keys_groups_and_policies_and_the_rest_is_refused_by_name()
    {
        string archive = Write(
            "identities.zip",
            ("iam-assets/policies.json", $$"""{"readwrite":{{ReadAll}},"import-read":{{ReadAll}}}"""),
            ("iam-assets/users.json", """
                {"import-alice":{"secretKey":"alice-own-secret","status":"enabled"},
                "import-bob":{"secretKey":"bob-own-secret","status":"disabled"}}
                """),
            ("iam-assets/groups.json", """{"import-team":{"version":1,"status":"enabled","members":["import-alice"]}}"""),
            ("iam-assets/svcaccts.json", """
                {"import-app":{"parent":"import-alice","accessKey":"import-app","secretKey":"app-own-secret","sessionPolicy":null,
                "status":"on","name":"app","expiration":"1970-01-01T00:00:00Z"},
                "import-lost":{"parent":"recordadmin","accessKey":"import-lost","secretKey":"nobody-own-secret","status":"on"}}
                """),
            ("iam-assets/user_mappings.json", """{"import-bob":{"version":1,"policy":"import-read,readonly"}}"""),
            ("iam-assets/group_mappings.json", """{"import-team":{"version":1,"policy":"import-read"}}"""),
            ("iam-assets/stsuser_mappings.json", "{}"));

        // Again, as after an import that was cut short.
        for (int round = 0; round < 2; round++)
        {
            ProgramResult imported = await AdministerAsync("import", archive);
            string refused = Assert.Single(imported.Lines, line => line.StartsWith("REFUSED", StringComparison.Ordinal));
            Assert.Contains("import-lost", refused, StringComparison.Ordinal);
            Assert.Equal(Findings, imported.ExitCode);
            Assert.DoesNotContain("own-secret", imported.Output, StringComparison.Ordinal);
        }

        using JsonDocument users = JsonDocument.Parse((await AdministerAsync("user", "list", "--json")).Output);
        JsonElement bob = users.RootElement.EnumerateArray().Single(user => user.GetProperty("name").GetString() == "import-bob");
        IEnumerable<string?> policies = bob.GetProperty("policies").EnumerateArray().Select(policy => policy.GetString());
        Assert.Equal(["import-read", "readonly"], policies.Order());
        Assert.False(bob.GetProperty("isEnabled").GetBoolean());

        // The key of alice's application, which may what her group may.
        using AmazonS3Client root = Node.CreateObserver();
        await root.PutBucketAsync(Bucket);
        await root.PutObjectAsync(new PutObjectRequest { BucketName = Bucket, Key = "k", ContentBody = "x" });
        using AmazonS3Client app = S3Clients.Create(new TestEndpoint(Endpoint.Address, "import-app", "app-own-secret"));
        using GetObjectResponse read = await app.GetObjectAsync(Bucket, "k");
        Assert.Equal(1, read.ContentLength);
        await Assert.ThrowsAsync<AmazonS3Exception>(() => app.DeleteObjectAsync(Bucket, "k"));

        // A revoked key comes back only on request.
        await AdministerAsync("key", "remove", "import-app");
        Assert.Contains(
            "REFUSED  access key import-app",
            (await AdministerAsync("import", archive)).Output,
            StringComparison.Ordinal);
        await Assert.ThrowsAsync<AmazonS3Exception>(() => app.GetObjectAsync(Bucket, "k"));
        ProgramResult forced = await AdministerAsync("import", archive, "--after-switch");
        Assert.Contains("imported access key import-app", forced.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Buckets_come_with_their_settings_and_what_there_is_not_is_refused()
    {
        const string locking = "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>";
        string archive = Write(
            "buckets.zip",
            ($"{Bucket}/object-lock.xml", locking),
            ($"{Bucket}/tagging.xml", "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>"),
            ($"{Bucket}/notification.xml", "<NotificationConfiguration></NotificationConfiguration>"),
            ($"{Bucket}/quota.json", """{"quota":0,"size":0,"rate":0,"requests":0}"""));
        ProgramResult imported = await AdministerAsync("import", archive);
        Assert.True(imported.ExitCode == 0, imported.Output);
        using AmazonS3Client root = Node.CreateObserver();
        Assert.Equal(VersionStatus.Enabled, (await root.GetBucketVersioningAsync(Bucket)).VersioningConfig.Status);
        Assert.Equal("b", (await root.GetBucketTaggingAsync(new GetBucketTaggingRequest { BucketName = Bucket })).TagSet.Single().Value);
        GetObjectLockConfigurationResponse locked = await root.GetObjectLockConfigurationAsync(
            new GetObjectLockConfigurationRequest { BucketName = Bucket });
        Assert.Equal(ObjectLockEnabled.Enabled, locked.ObjectLockConfiguration.ObjectLockEnabled);

        await root.DeleteBucketTaggingAsync(Bucket);
        Assert.Contains(
            $"REFUSED  tagging of bucket {Bucket}",
            (await AdministerAsync("import", archive)).Output,
            StringComparison.Ordinal);

        string own = $"{Bucket}-own";
        await root.PutBucketAsync(own);
        await root.PutObjectAsync(new PutObjectRequest { BucketName = own, Key = "k", ContentBody = "x" });
        Assert.Equal(
            Findings,
            (await AdministerAsync("import", Write("own.zip", ($"{own}/object-lock.xml", locking)))).ExitCode);
        Assert.NotEqual(VersionStatus.Enabled, (await root.GetBucketVersioningAsync(own)).VersioningConfig.Status);

        await AdministerAsync("import", Write("quota.zip", ($"{Bucket}/quota.json", """{"quota":2048,"quotatype":"hard"}""")));
        Assert.Equal("2.0 KiB", (await AdministerAsync("quota", "show", Bucket)).Output.Trim());

        ProgramResult unknown = await AdministerAsync("import", Write("unknown.zip", ($"{Bucket}/unheard-of.xml", "<A><B/></A>")));
        Assert.Contains("unheard-of.xml", unknown.Output, StringComparison.Ordinal);
        Assert.Equal(Findings, unknown.ExitCode);
        Assert.Equal(Failure, (await AdministerAsync("import", Write("other.zip", ("readme.txt", "x")))).ExitCode);
    }

    private string Write(string name, params (string Name, string Text)[] files)
    {
        string path = Scratch.Combine(name);
        using ZipArchive archive = ZipFile.Open(path, ZipArchiveMode.Create);
        foreach ((string file, string text) in files)
        {
            using Stream entry = archive.CreateEntry(file).Open();
            entry.Write(Encoding.UTF8.GetBytes(text));
        }

        return path;
    }
}
