using System.Text.Json;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>Backups with an access key that can reach one prefix of a bucket, as careful people give it to a machine.</summary>
[Trait("suite", "interop")]
public sealed class PrefixKeyTests(ClientNode node) : ClientSession(node)
{
    [Fact]
    public async Task Restic_works_below_the_prefix_of_its_key_and_nowhere_else()
    {
        KeyReceipt key = await CreateKeyAsync();
        string tree = WriteTree("tree");

        ForeignProgram restic = CreateRestic(key.AccessKey!, key.SecretKey!, "backup/laptop");
        await restic.CallAsync("init");
        await restic.CallAsync("backup", tree);
        await restic.CallAsync("check", "--read-data");
        await restic.CallAsync("restore", "latest", "--target", Scratch.Combine("restored"));
        AssertSameTree(tree, Scratch.Combine("restored") + tree);
        await restic.CallAsync("forget", "--keep-last", "1", "--prune");

        ProgramResult elsewhere = await CreateRestic(key.AccessKey!, key.SecretKey!, "private").RunAsync(["backup", tree]);
        Assert.NotEqual(0, elsewhere.ExitCode);
        Assert.Contains("Access Denied", elsewhere.Errors, StringComparison.Ordinal);
        await AssertOnlyOthersAsync();
    }

    [Fact]
    public async Task Rclone_works_below_the_prefix_of_its_key_and_nowhere_else()
    {
        KeyReceipt key = await CreateKeyAsync();
        var rclone = new ForeignProgram(InstalledPrograms.Current("rclone"), Scratch.Location, new Dictionary<string, string>
        {
            ["RCLONE_CONFIG"] = "/dev/null",
            ["RCLONE_CONFIG_CAIRN_TYPE"] = "s3",
            ["RCLONE_CONFIG_CAIRN_PROVIDER"] = "AWS",
            ["RCLONE_CONFIG_CAIRN_ENDPOINT"] = Url,
            ["RCLONE_CONFIG_CAIRN_ACCESS_KEY_ID"] = key.AccessKey!,
            ["RCLONE_CONFIG_CAIRN_SECRET_ACCESS_KEY"] = key.SecretKey!,
            ["RCLONE_CONFIG_CAIRN_REGION"] = TestEndpoint.Region,
            ["RCLONE_CONFIG_CAIRN_USE_UNSIGNED_PAYLOAD"] = "true",
            // A key that may not create buckets.
            ["RCLONE_CONFIG_CAIRN_NO_CHECK_BUCKET"] = "true",
            ["RCLONE_RETRIES"] = "1",
            ["RCLONE_LOW_LEVEL_RETRIES"] = "1",
        });
        string tree = WriteTree("tree");
        // Without a slash at the end, rclone first asks whether there is an object of this name.
        string target = $"cairn:{Bucket}/backup/tree";
        await rclone.CallAsync("sync", tree, target);
        await rclone.CallAsync("check", "--download", tree, target);
        File.Delete(Path.Combine(tree, "top.txt"));
        await rclone.CallAsync("sync", tree, target);
        Assert.DoesNotContain("top.txt", (await rclone.CallAsync("lsf", target)).Lines);

        string[][] others =
        [
            ["lsf", $"cairn:{Bucket}"], ["lsf", $"cairn:{Bucket}/private/"], ["cat", $"cairn:{Bucket}/private/diary"],
            ["copyto", Path.Combine(tree, "deep.bin"), $"cairn:{Bucket}/backups"], ["deletefile", $"cairn:{Bucket}/private/diary"],
            ["copyto", $"cairn:{Bucket}/private/diary", $"cairn:{Bucket}/backup/diary"], ["lsf", "cairn:"],
        ];
        foreach (string[] other in others)
        {
            ProgramResult refused = await rclone.RunAsync(other);
            Assert.Contains("StatusCode: 403", refused.Errors, StringComparison.Ordinal);
            Assert.Equal((1, ""), (refused.ExitCode, refused.Output));
        }

        await AssertOnlyOthersAsync();
    }

    /// <summary>A bucket with something in it that is nobody else's business, and a key for what is below backup/.</summary>
    private async Task<KeyReceipt> CreateKeyAsync()
    {
        using AmazonS3Client owner = Node.CreateObserver();
        await owner.PutBucketAsync(Bucket);
        await owner.PutObjectAsync(new PutObjectRequest { BucketName = Bucket, Key = "private/diary", ContentBody = "dear diary" });
        using var admin = new AdminClient(new S3ClientOptions
        {
            Endpoint = Endpoint.Address, AccessKey = Endpoint.AccessKey, SecretKey = Endpoint.SecretKey,
        });
        return await admin.CreateKeyAsync(
            new KeyRequest
            {
                Policy = JsonElement.Parse($$"""
                    {"Version": "2012-10-17", "Statement": [
                      {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": "arn:aws:s3:::{{Bucket}}",
                       "Condition": {"StringLike": {"s3:prefix": "backup/*"} } },
                      {"Effect": "Allow", "Action": ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"],
                       "Resource": "arn:aws:s3:::{{Bucket}}/backup/*"}]}
                    """),
            },
            TestContext.Current.CancellationToken);
    }

    private async Task AssertOnlyOthersAsync()
    {
        using AmazonS3Client owner = Node.CreateObserver();
        ListObjectsV2Response all = await owner.ListObjectsV2Async(new ListObjectsV2Request { BucketName = Bucket });
        Assert.Equal("private/diary", Assert.Single(all.S3Objects, one => !one.Key.StartsWith("backup/", StringComparison.Ordinal)).Key);
        Assert.DoesNotContain(all.S3Objects, one => one.Key == "backup/diary");
    }

    private ForeignProgram CreateRestic(string accessKey, string secretKey, string prefix) =>
        new(InstalledPrograms.Current("restic"), Scratch.Location, new Dictionary<string, string>
        {
            ["AWS_ACCESS_KEY_ID"] = accessKey,
            ["AWS_SECRET_ACCESS_KEY"] = secretKey,
            ["AWS_DEFAULT_REGION"] = TestEndpoint.Region,
            ["RESTIC_REPOSITORY"] = $"s3:{Url}/{Bucket}/{prefix}",
            ["RESTIC_PASSWORD"] = "password",
            ["RESTIC_CACHE_DIR"] = Scratch.Combine("cache"),
        });
}
