using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>A restic backup in a bucket whose default locks it: root itself tries whatever could remove it before its time.</summary>
/// <remarks>On a node of its own, since nothing can empty the bucket.</remarks>
[Trait("suite", "interop")]
public sealed class LockedBackupTests
{
    private const string Bucket = "backups";

    [Fact]
    public async Task Nothing_that_root_can_do_removes_a_locked_backup()
    {
        using var scratch = new ScratchFolder();
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Environment = new Dictionary<string, string> { ["CAIRN_LIFECYCLE_DAY_SECONDS"] = "2" },
        });
        using AmazonS3Client root = S3Clients.Create(TestEndpoint.Of(node));
        await root.PutBucketAsync(new PutBucketRequest { BucketName = Bucket, ObjectLockEnabledForBucket = true });
        await SetDefaultAsync(root, new ObjectLockRule
        {
            DefaultRetention = new DefaultRetention { Mode = ObjectLockRetentionMode.Compliance, Days = 1 },
        });
        ForeignProgram restic = new(InstalledPrograms.Current("restic"), scratch.Location, new Dictionary<string, string>
        {
            ["AWS_ACCESS_KEY_ID"] = node.AccessKey,
            ["AWS_SECRET_ACCESS_KEY"] = node.SecretKey,
            ["RESTIC_REPOSITORY"] = $"s3:{node.Endpoint}{Bucket}/repository",
            ["RESTIC_PASSWORD"] = "password",
            ["RESTIC_CACHE_DIR"] = scratch.Combine("cache"),
        });
        string tree = scratch.CreateFolder("tree");
        Payload.WriteFile(Path.Combine(tree, "large"), 50, 20L << 20);
        Payload.WriteFile(Path.Combine(tree, "small"), 51, 1000);
        await restic.CallAsync("init");
        await restic.CallAsync("backup", tree);
        await restic.CallAsync("check", "--read-data");
        S3ObjectVersion[] locked = await ListAsync(root);
        Assert.True(locked.Length > 5);

        foreach ((string name, Func<S3ObjectVersion, Task> attempt) in Attempts(root))
        {
            HttpStatusCode? refusal = await TryAsync(() => attempt(locked[^1]));
            Assert.True(refusal is >= HttpStatusCode.BadRequest and < HttpStatusCode.InternalServerError, $"{name}: {refusal}");
            Assert.Equal(Describe(locked), Describe(await ListAsync(root)));
        }

        await SetDefaultAsync(root, null);
        Assert.Equal(Describe(locked), Describe(await ListAsync(root)));

        // What S3 allows: each object deleted, or replaced by rubbish, and a rule that removes what was replaced. The versions below
        // stay, and the way back is short.
        foreach (S3ObjectVersion version in locked)
        {
            await root.DeleteObjectAsync(Bucket, version.Key);
            await root.PutObjectAsync(new PutObjectRequest { BucketName = Bucket, Key = version.Key, ContentBody = "encrypted, pay" });
        }

        await ExpireAsync(root);
        Assert.Subset(Describe(await ListAsync(root)).ToHashSet(), Describe(locked).ToHashSet());
        Assert.NotEqual(0, (await restic.RunAsync(["snapshots"])).ExitCode);
        foreach (S3ObjectVersion version in locked)
        {
            await root.CopyObjectAsync(new CopyObjectRequest
            {
                SourceBucket = Bucket, SourceKey = version.Key, SourceVersionId = version.VersionId,
                DestinationBucket = Bucket, DestinationKey = version.Key,
            });
        }

        await restic.CallAsync("unlock");
        await restic.CallAsync("check", "--read-data");
        await restic.CallAsync("restore", "latest", "--target", scratch.Combine("restored"));
        Assert.Equal(Payload.HashTree(tree), Payload.HashTree(scratch.Combine("restored") + tree));
        Assert.Subset(Describe(await ListAsync(root)).ToHashSet(), Describe(locked).ToHashSet());
    }

    private static IEnumerable<(string Name, Func<S3ObjectVersion, Task> Attempt)> Attempts(AmazonS3Client root)
    {
        DateTime soon = DateTime.UtcNow.AddMinutes(1);
        yield return ("delete the version", version => root.DeleteObjectAsync(Bucket, version.Key, version.VersionId));
        yield return ("delete it with the right to bypass", version => root.DeleteObjectAsync(new DeleteObjectRequest
        {
            BucketName = Bucket, Key = version.Key, VersionId = version.VersionId, BypassGovernanceRetention = true,
        }));
        yield return ("delete it among others", version => root.DeleteObjectsAsync(new DeleteObjectsRequest
        {
            BucketName = Bucket, BypassGovernanceRetention = true,
            Objects = [new KeyVersion { Key = version.Key, VersionId = version.VersionId }],
        }));
        yield return ("shorten its retention", version => RetainAsync(root, version, ObjectLockRetentionMode.Compliance, soon));
        yield return ("make it governance", version => RetainAsync(root, version, ObjectLockRetentionMode.Governance, soon.AddYears(1)));
        yield return ("take its retention away", version => RetainAsync(root, version, null, null));
        yield return ("suspend versioning", _ => root.PutBucketVersioningAsync(new PutBucketVersioningRequest
        {
            BucketName = Bucket, VersioningConfig = new S3BucketVersioningConfig { Status = VersionStatus.Suspended },
        }));
        yield return ("delete the bucket", _ => root.DeleteBucketAsync(Bucket));
    }

    private static async Task RetainAsync(
        AmazonS3Client root, S3ObjectVersion version, ObjectLockRetentionMode? mode, DateTime? until) =>
        await root.PutObjectRetentionAsync(new PutObjectRetentionRequest
        {
            BucketName = Bucket, Key = version.Key, VersionId = version.VersionId, BypassGovernanceRetention = true,
            Retention = new ObjectLockRetention { Mode = mode, RetainUntilDate = until },
        });

    /// <summary>Sets the rule, and waits until it has removed a version that was replaced and is not locked.</summary>
    private static async Task ExpireAsync(AmazonS3Client root)
    {
        await root.PutObjectAsync(new PutObjectRequest { BucketName = Bucket, Key = "free", ContentBody = "text" });
        await root.DeleteObjectAsync(Bucket, "free");
        await root.PutLifecycleConfigurationAsync(new PutLifecycleConfigurationRequest
        {
            BucketName = Bucket,
            Configuration = new LifecycleConfiguration
            {
                Rules =
                [
                    new LifecycleRule
                    {
                        Id = "all", Status = LifecycleRuleStatus.Enabled, Filter = new LifecycleFilter(),
                        NoncurrentVersionExpiration = new LifecycleRuleNoncurrentVersionExpiration { NoncurrentDays = 1 },
                    },
                ],
            },
        });
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        while ((await ListAsync(root)).Any(version => version.Key == "free"))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), limit.Token);
        }
    }

    private static async Task<HttpStatusCode?> TryAsync(Func<Task> attempt)
    {
        try
        {
            await attempt();
            return null;
        }
        catch (DeleteObjectsException refused)
        {
            Assert.Equal("AccessDenied", Assert.Single(refused.Response.DeleteErrors).Code);
            return HttpStatusCode.Forbidden;
        }
        catch (AmazonS3Exception refused)
        {
            return refused.StatusCode;
        }
    }

    private static async Task SetDefaultAsync(AmazonS3Client root, ObjectLockRule? rule) =>
        await root.PutObjectLockConfigurationAsync(new PutObjectLockConfigurationRequest
        {
            BucketName = Bucket,
            ObjectLockConfiguration = new ObjectLockConfiguration { ObjectLockEnabled = ObjectLockEnabled.Enabled, Rule = rule },
        });

    private static IEnumerable<string> Describe(IEnumerable<S3ObjectVersion> versions) =>
        versions.Select(version => $"{version.Key} {version.VersionId} {version.Size} {version.ETag}").Order(StringComparer.Ordinal);

    private static async Task<S3ObjectVersion[]> ListAsync(AmazonS3Client root) =>
        [.. (await root.ListVersionsAsync(Bucket)).Versions.Where(version => version.IsDeleteMarker != true)];
}
