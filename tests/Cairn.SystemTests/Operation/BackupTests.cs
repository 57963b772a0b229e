using System.Globalization;
using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using S3Object = Cairn.Client.S3.S3Object;

namespace Cairn.SystemTests.Operation;

/// <summary><c>cairn backup</c> with real nodes.</summary>
[Trait("suite", "interop")]
public sealed class BackupTests
{
    private const string Odd = "x/../a b+c %41 \u00fc\\//.";

    private static readonly string[] Buckets = ["plain", "versioned"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>
    /// Method: faketime reads the offset of the store's and the command's clock from a file, which the test moves on by minutes. The
    /// test's own clock stays within the 15 minutes that signatures allow. Not checked: version ids and dates, which a restore renews.
    /// </summary>
    [Fact]
    public async Task After_the_loss_of_the_store_a_new_one_is_what_the_old_one_was_at_a_chosen_minute()
    {
        ForeignProgram.Require(InstalledPrograms.FakeTime);
        using ScratchFolder scratch = new();
        string clock = scratch.Combine("clock");
        string folder = scratch.Combine("backup");
        Dictionary<string, string> moved = new()
        {
            ["LD_PRELOAD"] = InstalledPrograms.FakeTime,
            ["FAKETIME_TIMESTAMP_FILE"] = clock,
            ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",
            ["FAKETIME_CACHE_DURATION"] = "1",

            // With this workaround for other C libraries, every timed wait of the runtime spins.
            ["FAKETIME_FORCE_MONOTONIC_FIX"] = "0",
        };
        await File.WriteAllTextAsync(clock, "+0m\n", Token);
        string chosen;
        string[] then;
        string[] last;
        await using (ProcessNode old = await ProcessNode.StartNewAsync(new() { Environment = moved }))
        {
            using AmazonS3Client s3 = S3Clients.Create(TestEndpoint.Of(old));
            ForeignProgram cairn = ProgramFor(old, moved);
            string[] run = ["backup", "run", folder, "--endpoint", $"{old.Endpoint}"];
            await CreateBucketsAsync(s3);
            await WriteAsync(old, minute: 0, ["stays", "replaced", "replaced later", "deleted", "deleted later", Odd], []);
            await cairn.CallAsync(run);

            await MoveClockAsync(old, clock, 3);
            await WriteAsync(old, minute: 3, ["replaced", "large"], ["deleted"]);
            then = await DescribeAsync(old);
            chosen = DateTimeOffset.UtcNow.AddMinutes(5).ToString("yyyy-MM-dd'T'HH:mm'Z'", CultureInfo.InvariantCulture);

            await MoveClockAsync(old, clock, 7);
            await WriteAsync(old, minute: 7, ["replaced later", "deleted", "new"], ["deleted later"]);
            Assert.All((await cairn.CallAsync(run)).Lines, line => Assert.EndsWith("by change log", line, StringComparison.Ordinal));
            last = await DescribeAsync(old);
            await old.KillAsync();
        }

        await using ProcessNode fresh = await ProcessNode.StartNewAsync();
        ForeignProgram restorer = ProgramFor(fresh, []);
        string[] restore = ["backup", "restore", folder, "--endpoint", $"{fresh.Endpoint}"];
        using S3Client client = new(TestEndpoint.Of(fresh).ToOptions());
        Assert.Contains("restore  large", (await restorer.CallAsync([.. restore, "plain"])).Output, StringComparison.Ordinal);
        Assert.Empty(await client.ListBucketsAsync(Token));
        await Task.WhenAll(Buckets.Select(bucket => restorer.CallAsync([.. restore, bucket, "--at", chosen, "--versions", "--apply"])));
        Assert.Equal(then, await DescribeAsync(fresh));

        await restorer.CallAsync([.. restore, "plain", "--remove", "--apply"]);
        await restorer.CallAsync([.. restore, "versioned", "--versions", "--apply"]);
        Assert.Equal(last, await DescribeAsync(fresh));
    }

    [Fact]
    public async Task On_an_S3_server_a_wrong_key_a_full_bucket_and_damage_each_fail_the_command()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        using S3Client client = new(TestEndpoint.Of(node).ToOptions());
        using AdminClient admin = new(TestEndpoint.Of(node).ToOptions());
        await Task.WhenAll(((string[])["photos", "vault", "full"]).Select(bucket => client.CreateBucketAsync(bucket, Token)));
        await admin.SetQuotaAsync("full", 1, Token);
        await client.PutObjectAsync("photos", "a", Payload.Create(1, 50_000), Token);
        ForeignProgram cairn = ProgramFor(node, []);
        string vault = $"{node.Endpoint}vault/in";
        string[] endpoint = ["--endpoint", $"{node.Endpoint}"];

        Task<ProgramResult> full = cairn.RunAsync(["backup", "run", $"{node.Endpoint}full", "photos", .. endpoint]);
        await cairn.CallAsync(["backup", "run", vault, "photos", "--keep", "1d", .. endpoint]);
        AssertFails(await full, 1, "A request to the backup server");
        AssertFails(await cairn.RunAsync(["backup", "run", vault, "vault", .. endpoint]), 1, "holds the backup");
        ForeignProgram stranger = ProgramFor(node, new() { ["BACKUP_KEY"] = Convert.ToBase64String(SHA256.HashData([])) });
        AssertFails(await stranger.RunAsync(["backup", "run", vault, "full", .. endpoint]), 1, "The key is wrong");

        await cairn.CallAsync("backup", "prune", vault, "--keep", "1d");
        Assert.Contains("photos", (await cairn.CallAsync("backup", "list", vault)).Output, StringComparison.Ordinal);
        await cairn.CallAsync(["backup", "restore", vault, "photos", "--to", "whole", "--settings", "--apply", .. endpoint]);
        Assert.Equal(
            (await client.DescribeObjectAsync("photos", "a", Token))!.ETag, (await client.DescribeObjectAsync("whole", "a", Token))!.ETag);

        await cairn.CallAsync("backup", "verify", vault);
        S3ListedObject pack = (await client.ListObjectsAsync("vault", new S3ListQuery(), Token)).Objects.MaxBy(file => file.Size)!;
        await client.PutObjectAsync("vault", pack.Key, new byte[pack.Size], Token);
        AssertFails(await cairn.RunAsync(["backup", "verify", vault]), 4, "is damaged");
        AssertFails(await cairn.RunAsync(["backup", "restore", vault, "photos", "--to", "copy", "--apply", .. endpoint]), 4, "is damaged");
        Assert.Null(await client.DescribeObjectAsync("copy", "a", Token));
    }

    [Fact]
    public async Task Locks_that_a_backup_may_not_read_are_reported()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1 });
        using ScratchFolder scratch = new();
        using AmazonS3Client s3 = S3Clients.Create(TestEndpoint.Of(node));
        await s3.PutBucketAsync(new PutBucketRequest { BucketName = "locked", ObjectLockEnabledForBucket = true }, Token);
        await s3.PutObjectAsync(new() { BucketName = "locked", Key = "held", ContentBody = "x", ObjectLockLegalHoldStatus = "ON" }, Token);
        using AdminClient admin = new(TestEndpoint.Of(node).ToOptions());
        byte[] policy = """
            {"Statement":[{"Effect":"Allow","Action":["s3:Get*","s3:List*"],"Resource":"*"},
            {"Effect":"Deny","Action":"s3:GetObjectLegalHold","Resource":"*"}]}
            """u8.ToArray();
        await admin.PutPolicyAsync("narrow", policy, Token);
        await admin.AddUserAsync(new() { Name = "reader", AccessKey = "reader", SecretKey = node.SecretKey, Policies = ["narrow"] }, Token);
        ForeignProgram cairn = ProgramFor(node, new() { ["AWS_ACCESS_KEY_ID"] = "reader" });

        ProgramResult result = await cairn.CallAsync(["backup", "run", scratch.Combine("backup"), "--endpoint", $"{node.Endpoint}"]);

        Assert.Contains("Grant the access key s3:GetObjectLegalHold", result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("s3:GetObjectRetention", result.Output, StringComparison.Ordinal);
    }

    private static void AssertFails(ProgramResult result, int exitCode, string words)
    {
        Assert.Contains(words, result.Output + result.Errors, StringComparison.Ordinal);
        Assert.Equal(exitCode, result.ExitCode);
    }

    private static async Task MoveClockAsync(ProcessNode node, string file, int minutes)
    {
        await File.WriteAllTextAsync(file + ".new", $"+{minutes}m\n", Token);
        File.Move(file + ".new", file, overwrite: true);
        using HttpClient http = new();
        await Eventually.HoldsAsync(async () =>
        {
            using HttpResponseMessage answer = await http.GetAsync(new Uri(node.Endpoint, "health/live"), Token);
            return answer.Headers.Date > DateTimeOffset.UtcNow.AddMinutes(minutes - 1);
        });
    }

    private static async Task CreateBucketsAsync(AmazonS3Client s3)
    {
        await Task.WhenAll(Buckets.Select(bucket => s3.PutBucketAsync(bucket)));
        await s3.PutBucketVersioningAsync(new() { BucketName = "versioned", VersioningConfig = new() { Status = VersionStatus.Enabled } });
        await s3.PutBucketTaggingAsync("plain", [new Tag { Key = "owner", Value = "us" }]);
    }

    /// <summary>Writes to both buckets, and waits until the change log has all of it.</summary>
    private static async Task WriteAsync(ProcessNode node, int minute, string[] written, string[] deleted)
    {
        using S3Client client = new(TestEndpoint.Of(node).ToOptions());
        using AdminClient admin = new(TestEndpoint.Of(node).ToOptions());
        await Task.WhenAll(Buckets.Select(async bucket =>
        {
            long position = (await admin.FollowAsync($"test-{minute}-{bucket}", bucket, Token)).Position;
            foreach (string key in written)
            {
                Dictionary<string, string> headers = new()
                {
                    ["content-type"] = "text/x-odd",
                    ["x-amz-meta-minute"] = $"{minute} \u00fc",
                    ["x-amz-tagging"] = $"a%20b=c%2B{minute}",
                };
                byte[] content = Payload.Create(minute + key.Length, key == "large" ? (8 << 20) + 1 : key.Length - 3);
                await client.PutObjectAsync(bucket, key, content, headers, Token);
            }

            await Task.WhenAll(deleted.Select(key => client.DeleteObjectAsync(bucket, key, Token)));
            await Eventually.HoldsAsync(async () => !written.Concat(deleted)
                .Except((await admin.GetChangesAsync($"test-{minute}-{bucket}", bucket, position, Token)).Changes.Select(one => one.Key))
                .Any());
        }));
    }

    private static async Task<string[]> DescribeAsync(ProcessNode node)
    {
        using S3Client client = new(TestEndpoint.Of(node).ToOptions());
        List<string> lines = [];
        foreach (string bucket in Buckets)
        {
            lines.Add($"{await client.FindBucketSettingAsync(bucket, "versioning", Token)}");
            lines.Add($"{await client.FindBucketSettingAsync(bucket, "tagging", Token)}");
            await foreach (S3ListedVersion version in client.ListVersionsAsync(bucket, "", firstPageSize: 2, Token))
            {
                lines.Add($"{bucket} {version.Key} {(version.IsDeleteMarker ? "marker" : await DescribeAsync(client, bucket, version))}");
            }
        }

        return [.. lines];
    }

    private static async Task<string> DescribeAsync(S3Client client, string bucket, S3ListedVersion version)
    {
        using S3Object opened = await client.GetVersionAsync(bucket, version, withContent: true, Token);
        return $"{Convert.ToHexString(await SHA256.HashDataAsync(opened.Content, Token))} {opened.Description.ContentType} "
            + $"{opened.Description.Metadata["minute"]} {(await client.ReadTagsAsync(bucket, version.Key, version.Id, Token))["a b"]}";
    }

    private static ForeignProgram ProgramFor(ProcessNode node, Dictionary<string, string> more)
    {
        Dictionary<string, string> environment = new(more)
        {
            ["AWS_SECRET_ACCESS_KEY"] = node.SecretKey,
            ["TARGET_ACCESS_KEY_ID"] = node.AccessKey,
            ["TARGET_SECRET_ACCESS_KEY"] = node.SecretKey,
        };
        environment.TryAdd("AWS_ACCESS_KEY_ID", node.AccessKey);
        environment.TryAdd("BACKUP_KEY", Convert.ToBase64String(new byte[32]));
        return new(CairnExecutable.FilePath, node.HomeFolder, environment);
    }
}
