using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Cairn.Client.Admin.Sites;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Recovery;
using Cairn.FunctionalTests.Replication;
using Cairn.Migration;
using Cairn.Migration.Runs;
using Cairn.Migration.Servers;
using Cairn.Provisioning.Applying;
using Cairn.Provisioning.Declarations;
using Cairn.Provisioning.Planning;
using Xunit;
using static Cairn.FunctionalTests.Sites.TestSite;

namespace Cairn.FunctionalTests.Sites;

/// <summary>Two sites get their buckets from the same source without knowing of each other.</summary>
[Trait("suite", "slow")]
public sealed class TwinStoreTests : IDisposable
{
    private const string Declared = """
        buckets:
          files:
            versioning: enabled
            tags: {team: web}
            lifecycle: [{id: tmp, filter: {prefix: tmp/}, expiration: {days: 7}}]
            anonymous: download
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cairn-twins-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Sites_converted_from_copies_of_the_same_MinIO_drives_hold_each_version_once()
    {
        await using TestSite north = Convert("north"), south = Convert("south");
        await Task.WhenAll(north.StartAsync(), south.StartAsync());
        string[] converted = await ListVersionsAsync(north);
        Assert.True(converted.Length > 50);

        await north.JoinAsync(north);
        await south.JoinAsync(north);
        await SettleAsync(north, south);
        foreach (TestSite site in (TestSite[])[north, south])
        {
            Assert.Equal(converted, await ListVersionsAsync(site));
            Assert.Empty((await site.Admin.ListConflictsAsync("", "", Token)).Conflicts);
            Assert.Equal(0, (await site.Admin.GetReplicationAsync(Token)).Conflicts.Detected);
        }

        // A copy that counted as another write would survive this.
        Assert.Equal(204, (await south.AsRoot().SendAsync(new RawRequest("DELETE", "/plain/kms/one-part"))).Status);
        await SettleAsync(north, south);
        Assert.Equal(404, (await north.AsRoot().GetAsync("/plain/kms/one-part")).Status);
    }

    [Fact]
    public async Task A_migration_does_not_delete_a_lost_version_that_another_site_has()
    {
        await using SmallStore source = await SmallStore.StartInMemoryAsync();
        await using TestSite north = new("north"), south = new("south");
        byte[] content = RandomNumberGenerator.GetBytes(2 << 20);
        await source.Client.CreateBucketAsync("files", Token);
        await source.Client.PutObjectAsync("files", "photo", content, Token);
        await north.JoinAsync(north);
        await south.JoinAsync(north);
        Assert.True((await MigrateAsync(source, north)).IsComplete);
        await SettleAsync(north, south);

        await Task.WhenAll(north.StopAsync(), south.StopAsync());
        north.LoseLargestShard();
        await north.StartAsync();
        Assert.False((await MigrateAsync(source, north)).IsComplete);

        await south.StartAsync();
        await SettleAsync(north, south);
        Assert.Equal(content, (await south.AsRoot().GetAsync("/files/photo")).Body);
        await AwaitAsync(async () => (await MigrateAsync(source, north)).IsComplete);
        Assert.Equal(content, (await north.AsRoot().GetAsync("/files/photo")).Body);
    }

    [Fact]
    public async Task Sites_that_have_imported_different_tags_and_locks_agree()
    {
        await using SmallStore source = await SmallStore.StartInMemoryAsync();
        await using TestSite north = new("north"), south = new("south");
        await Task.WhenAll(north.StartAsync(), south.StartAsync());
        await source.Client.CreateBucketAsync("files", Token);
        await ReplicatedPair.SetAsync(source, "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        await ReplicatedPair.SetAsync(
            source, "object-lock", "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>");
        await ReplicatedPair.PutAsync(source, "photo", "content");
        await AmendAsync("first", "ON", 2050);
        Assert.True((await MigrateAsync(source, north)).IsComplete);
        await AmendAsync("second", "OFF", 2060);
        Assert.True((await MigrateAsync(source, south)).IsComplete);

        await north.JoinAsync(north);
        await south.JoinAsync(north);
        await SettleAsync(north, south);
        await SettleAsync(north, south);

        foreach (TestSite site in (TestSite[])[north, south])
        {
            RawResponse photo = await site.AsRoot().GetAsync("/files/photo");
            Assert.Equal("ON", photo.Header("x-amz-object-lock-legal-hold"));
            Assert.StartsWith("2060", photo.Header("x-amz-object-lock-retain-until-date"), StringComparison.Ordinal);
            Assert.Contains("second", (await site.AsRoot().GetAsync("/files/photo", "tagging")).Text, StringComparison.Ordinal);
        }

        async Task AmendAsync(string tag, string hold, int year)
        {
            (string Name, string Document)[] changes =
            [
                ("tagging", $"<Tagging><TagSet><Tag><Key>a</Key><Value>{tag}</Value></Tag></TagSet></Tagging>"),
                ("legal-hold", $"<LegalHold><Status>{hold}</Status></LegalHold>"),
                ("retention", $"<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>{year}-01-01T00:00:00Z</RetainUntilDate></Retention>"),
            ];
            foreach ((string name, string document) in changes)
            {
                S3Request request = new(HttpMethod.Put, "files", "photo") { Body = Encoding.UTF8.GetBytes(document) };
                using HttpResponseMessage response = await source.Client.SendRequestAsync(request.With(name, ""), Token);
            }
        }
    }

    [Fact]
    public async Task The_same_file_applied_at_two_sites_creates_one_bucket()
    {
        await using TestSite north = new("north"), south = new("south");
        await ApplyApartAsync(north, Declared, south, Declared);
        await SettleAsync(north, south);
        foreach (TestSite site in (TestSite[])[north, south])
        {
            Assert.Equal((200, 200), await ReadAnonymouslyAsync(site));
            Assert.Empty(await ApplyAsync(site, Declared));
        }
    }

    [Fact]
    public async Task Files_with_different_policies_lend_none_to_the_objects_of_the_other_site()
    {
        await using TestSite north = new("north"), south = new("south");
        string closed = Declared.Replace("anonymous: download", "", StringComparison.Ordinal);
        await ApplyApartAsync(north, Declared, south, closed);
        await SettleAsync(north, south, "bucket/files");
        Assert.Equal((200, 404), await ReadAnonymouslyAsync(north));
        Assert.Equal((403, 403), await ReadAnonymouslyAsync(south));
        Assert.Equal(404, (await north.AsRoot().GetAsync("/files/south")).Status);

        // Equal files end the clash without a choice.
        await ApplyAsync(north, closed);
        await SettleAsync(north, south);
        Assert.Equal(200, (await north.AsRoot().GetAsync("/files/south")).Status);
        Assert.Equal((403, 403), await ReadAnonymouslyAsync(north));
    }

    /// <summary>The Kubernetes operator gives its buckets no policy, but an owner's tag that the policies of its keys require.</summary>
    [Fact]
    public async Task Buckets_with_different_tags_give_no_key_access_to_the_objects_of_the_other_site()
    {
        await using TestSite north = new("north"), south = new("south");
        await ApplyApartAsync(north, DeclareTenant(north), south, DeclareTenant(south));
        await south.ReachAsync(north);
        await north.ReachAsync(south);
        await SettleAsync(north, south, "bucket/files");
        Assert.Equal(200, (await north.As("key-of-north", "secret-of-north").GetAsync("/files/north")).Status);
        Assert.Equal(403, (await north.As("key-of-south", "secret-of-south").GetAsync("/files/north")).Status);
        Assert.Equal(404, (await south.As("key-of-south", "secret-of-south").GetAsync("/files/north")).Status);

        await north.Admin.KeepSiteNamesAsync(["bucket/files"], Token);
        await SettleAsync(north, south);
        Assert.Equal(200, (await south.As("key-of-north", "secret-of-north").GetAsync("/files/south")).Status);
        Assert.Equal(403, (await south.As("key-of-south", "secret-of-south").GetAsync("/files/south")).Status);

        static string DeclareTenant(TestSite site) => $$"""
            buckets:
              files:
                tags: {cairn.storage/uid: {{site.Name}} }
            keys:
              key-of-{{site.Name}}:
                root: true
                secret: {env: secret-of-{{site.Name}} }
                policy:
                  Statement:
                    - Effect: Allow
                      Action: ["s3:GetObject", "s3:ListBucket"]
                      Resource: "arn:aws:s3:::files*"
                      Condition: {StringEquals: {"s3:BucketTag/cairn.storage/uid": {{site.Name}} } }
            """;
    }

    private static async Task<MigrationReport> MigrateAsync(SmallStore source, TestSite site)
    {
        MigrationOptions options = new() { RetryDelay = TimeSpan.Zero };
        using S3Source reader = new(source.Options, options);
        return await Migrator.RunAsync(reader, OptionsOf(site), options, new SilentMigration(), Token);
    }

    /// <summary>Each member of a federation applies a file and writes an object while the other one is stopped.</summary>
    private static async Task ApplyApartAsync(TestSite north, string northFile, TestSite south, string southFile)
    {
        await north.JoinAsync(north);
        await south.JoinAsync(north);
        await SettleAsync(north, south);
        await south.StopAsync();
        await FillAsync(north, northFile);
        await north.StopAsync();
        await south.StartAsync();
        await FillAsync(south, southFile);
        await north.StartAsync();

        static async Task FillAsync(TestSite site, string file)
        {
            await ApplyAsync(site, file);
            using S3Client client = new(OptionsOf(site));
            await client.PutObjectAsync("files", site.Name, new byte[8], Token);
        }
    }

    private static async Task<IReadOnlyList<Change>> ApplyAsync(TestSite site, string file)
    {
        using Provisioner provisioner = new(OptionsOf(site));
        Declaration declaration = Declaration.Parse(file, "store.yaml", new(name => name, _ => "", _ => []));
        IReadOnlyList<Change> changes = await provisioner.PlanAsync(declaration, prunes: true, Token);
        await provisioner.ApplyAsync(changes, Token);
        return changes;
    }

    private static S3ClientOptions OptionsOf(TestSite site) =>
        new() { Endpoint = site.At(Port.S3), AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey };

    private static async Task<(int North, int South)> ReadAnonymouslyAsync(TestSite site)
    {
        using HttpClient client = new() { BaseAddress = site.At(Port.S3) };
        using HttpResponseMessage north = await client.GetAsync(new Uri("/files/north", UriKind.Relative), Token);
        using HttpResponseMessage south = await client.GetAsync(new Uri("/files/south", UriKind.Relative), Token);
        return ((int)north.StatusCode, (int)south.StatusCode);
    }

    /// <summary>Waits until both sites report exactly these clashes and, if there are none, have everything from each other.</summary>
    private static async Task SettleAsync(TestSite north, TestSite south, params string[] clashes)
    {
        foreach (TestSite site in (TestSite[])[north, south])
        {
            await AwaitAsync(async () => (await site.Admin.GetFederationAsync(Token)).Clashes!.SequenceEqual(clashes));
        }

        DateTimeOffset now = DateTimeOffset.UtcNow;
        foreach (TestSite site in (TestSite[])[north, south])
        {
            await AwaitAsync(async () => (await site.Admin.GetReplicationAsync(Token)).Destinations is [DestinationReport other]
                && (clashes.Length > 0 ? other.Pending is not null : other.CompleteUntil > now));
        }
    }

    private static async Task<string[]> ListVersionsAsync(TestSite site)
    {
        List<string> versions = [];
        foreach (string bucket in (string[])["locked", "plain", "settings", "suspended", "versions"])
        {
            XElement listing = XElement.Parse((await site.AsRoot().GetAsync($"/{bucket}", "versions")).Text);
            versions.AddRange(listing.Elements().Where(entry => entry.Name.LocalName is "Version" or "DeleteMarker")
                .Select(entry => $"{bucket} {string.Join(' ', entry.Elements().Select(field => field.Value))}"));
        }

        return [.. versions];
    }

    /// <summary>The sample has versions, markers, locks, encrypted objects and users, and some objects that cannot be converted.</summary>
    private TestSite Convert(string name)
    {
        string folder = _folder.CreateSubdirectory(name).FullName;
        using GZipStream archive = new(File.OpenRead(Path.Join(AppContext.BaseDirectory, "set.tar.gz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, folder, overwriteFiles: false);
        return new TestSite(name)
        {
            Drives = Path.Join(folder, "d{1...5}"),
            MasterKey = "first:MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=",
            Variables = { ["CAIRN_CONVERT_MINIO"] = "partial" },
        };
    }
}
