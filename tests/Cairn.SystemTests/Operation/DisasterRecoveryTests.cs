using System.Security.Cryptography;
using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.S3.Transfer;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Tables;

namespace Cairn.SystemTests.Operation;

/// <summary>A cluster backs itself up to another S3 server, loses everything, and is restored from the backup and its key.</summary>
/// <remarks>Not checked here: damaged backups, earlier restore points and the guards, which StoreBackupTests covers.</remarks>
[Trait("suite", "interop")]
public sealed class DisasterRecoveryTests : IDisposable
{
    private const string NewPassword = "the old root password was lost";
    private const string Sse = "x-amz-server-side-encryption";
    private const string RunEnd = "BackupRun succeeded";

    private static readonly string[] Settings = ["versioning", "object-lock", "encryption", "acl", "lifecycle", "replication"];

    private readonly ScratchFolder _scratch = new();
    private readonly TableClient _tables = new(FreePorts.Pick());
    private readonly string _backupKey = NewKey();
    private readonly string _customerKey = NewKey();
    private readonly List<(string AccessKey, string SecretKey)> _applications = [];
    private int _rowCount;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _tables.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public async Task After_the_loss_of_all_nodes_and_key_files_applications_work_with_their_old_keys_and_version_ids()
    {
        await using ProcessNode far = await ProcessNode.StartNewAsync(new() { DriveCount = 1 });
        using S3Client farClient = new(TestEndpoint.Of(far).ToOptions());
        await farClient.CreateBucketAsync("backups", Token);
        await farClient.CreateBucketAsync("copies", Token);
        (List<string> before, int savedRows) = await RunAndDestroyAsync(far);

        // The node that writes the data is killed as soon as it begins.
        await using ProcessCluster fresh = Prepare(far, isRestore: true);
        ProcessNode first = fresh.Nodes.MinBy(node => node.Port)!;
        Task others = Task.WhenAll(fresh.Nodes.Where(node => node != first).Select(node => node.StartAsync()));
        first.Launch();
        await Eventually.HoldsAsync(() => first.CountInLog("Restoring the store") > 0 || !first.IsRunning);
        Assert.True(first.IsRunning, first.LogTail);
        await first.KillAsync();
        await Task.WhenAll(first.StartAsync(), others);

        ProcessNode last = fresh.Nodes.MaxBy(node => node.Port)!;
        Assert.Equal(before, await DescribeAsync(last));
        await Eventually.HoldsAsync(_tables.IsHealthyAsync);
        Assert.Equal(
            [$"{savedRows},{savedRows}"], await _tables.QueryAsync($"SELECT count(*), count(DISTINCT n) FROM t WHERE n < {savedRows}"));

        using AmazonS3Client tenant = S3Clients.Create(EndpointOf(last, 1));
        string locked = (await tenant.GetObjectMetadataAsync("tenant", "locked", Token)).VersionId;
        var refused = await Assert.ThrowsAsync<AmazonS3Exception>(() => tenant.DeleteObjectAsync("tenant", "locked", locked, Token));
        Assert.Equal("AccessDenied", refused.ErrorCode);

        // Replication continues with its stored secret, and so does the backup.
        using S3Client user = new(EndpointOf(last, 0).ToOptions());
        await user.PutObjectAsync("photos", "copied/new", new byte[1], Token);
        await Eventually.HoldsAsync(async () => await farClient.DescribeObjectAsync("copies", "copied/new", Token) is not null);
        await Eventually.HoldsAsync(() => first.CountInLog("BackupPruning succeeded") > 0);
        using AdminClient root = new(TestEndpoint.Of(last).ToOptions() with { SecretKey = NewPassword });
        Assert.Single(await root.ListAccountsAsync(Token), account => account.Name == "acme");
    }

    private static string NewKey() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    private static Task SetAsync(S3Client client, string bucket, string setting, string root, string content) =>
        client.PutBucketSettingAsync(bucket, setting, Encoding.UTF8.GetBytes($"<{root}>{content}</{root}>"), Token);

    private TestEndpoint EndpointOf(ProcessNode node, int application) =>
        new(node.Endpoint, _applications[application].AccessKey, _applications[application].SecretKey);

    private ProcessCluster Prepare(ProcessNode far, bool isRestore) => ProcessCluster.Prepare(4, 1, number =>
    {
        Dictionary<string, string> variables = new(number == 3 ? _tables.NodeEnvironment : [])
        {
            ["CAIRN_BACKUP_TO"] = $"{far.Endpoint}backups/main",
            ["CAIRN_BACKUP_KEY"] = _backupKey,
            ["CAIRN_BACKUP_ACCESS_KEY"] = far.AccessKey,
            ["CAIRN_BACKUP_SECRET_KEY"] = far.SecretKey,
            ["CAIRN_BACKUP_EVERY"] = "2s",
            ["CAIRN_MASTER_KEY_FILE"] = _scratch.Combine(isRestore ? $"restored-keys-{number}" : "keys"),
            ["CAIRN_AUDIT_FILE"] = _scratch.Combine($"audit-{number}"),
            ["CAIRN_PLAIN_CUSTOMER_KEYS"] = "on",
        };
        if (isRestore)
        {
            variables["CAIRN_RESTORE_FROM"] = variables["CAIRN_BACKUP_TO"];
            variables["CAIRN_ROOT_PASSWORD"] = NewPassword;
        }

        return variables;
    });

    private async Task<(List<string> State, int SavedRows)> RunAndDestroyAsync(ProcessNode far)
    {
        await File.WriteAllTextAsync(_scratch.Combine("keys"), $"main:{NewKey()}\nother:{NewKey()}\n", Token);
        await using ProcessCluster old = Prepare(far, isRestore: false);
        await old.StartAsync();
        ProcessNode[] nodes = [.. old.Nodes.OrderBy(node => node.Port)];
        await CreateApplicationsAsync(nodes[3], far);
        await FillAsync(EndpointOf(nodes[3], 0), "photos");

        // The rest is saved by the node that takes over the schedule.
        await Eventually.HoldsAsync(() => nodes.Any(node => node.CountInLog("BackupPruning succeeded") > 0));
        await nodes[0].KillAsync();
        await FillAsync(EndpointOf(nodes[3], 1), "tenant");
        int runs = nodes[1].CountInLog(RunEnd);
        await Eventually.HoldsAsync(() => nodes[1].CountInLog(RunEnd) > runs);
        await (old.Nodes[3] == nodes[0] ? nodes[0].StartAsync() : Task.CompletedTask);
        List<string> state = await DescribeAsync(nodes[3]);

        // The table is written and flushed until the end. The second run from now begins after the rows that are counted here.
        await Eventually.HoldsAsync(_tables.IsHealthyAsync);
        await WriteRowsAsync(() => _rowCount >= 6);
        (int savedRows, runs) = (_rowCount, nodes.Sum(node => node.CountInLog(RunEnd)));
        await WriteRowsAsync(() => nodes.Sum(node => node.CountInLog(RunEnd)) >= runs + 2);
        string audit = string.Concat(Directory.GetFiles(_scratch.Location, "audit-?").Select(File.ReadAllText));
        Assert.Contains("\"name\":\"BackupRun\"", audit, StringComparison.Ordinal);
        Assert.DoesNotContain(_backupKey, audit + nodes[1].Log, StringComparison.Ordinal);
        await Task.WhenAll(nodes.Where(node => node.IsRunning).Select(node => node.KillAsync()));
        File.Delete(_scratch.Combine("keys"));
        return (state, savedRows);
    }

    private Task WriteRowsAsync(Func<bool> isDone) => Eventually.HoldsAsync(async () =>
    {
        await _tables.PostAsync("data", new { table = "t", payload = new { n = _rowCount++ } });
        await _tables.PostAsync("tables/t/fold");
        await _tables.PostAsync("data", new { table = "t", payload = new { n = _rowCount++ } });
        return isDone();
    });

    private async Task CreateApplicationsAsync(ProcessNode node, ProcessNode far)
    {
        using AdminClient admin = new(TestEndpoint.Of(node).ToOptions());
        byte[] policy = """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"*"}]}"""u8.ToArray();
        await admin.PutPolicyAsync("everything", policy, Token);
        KeyReceipt user = await admin.AddUserAsync(new() { Name = "alice" }, Token);
        await admin.AddGroupAsync(new() { Name = "staff", Policies = ["everything"], Add = ["alice"] }, Token);
        AccountReceipt tenant = await admin.AddAccountAsync("acme", Token);
        _applications.AddRange((user.AccessKey!, user.SecretKey!), (tenant.AccessKey, tenant.SecretKey));
        foreach ((int application, string bucket) in new[] { (0, "photos"), (1, "tenant") })
        {
            using S3Client client = new(EndpointOf(node, application).ToOptions());
            await client.CreateBucketAsync(bucket, Token);
            await client.PutObjectAsync(bucket, "plain", "the null version"u8.ToArray(), Token);
            await SetAsync(client, bucket, "versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
            await SetAsync(client, bucket, "object-lock", "ObjectLockConfiguration", "<ObjectLockEnabled>Enabled</ObjectLockEnabled>");
            await SetAsync(
                client, bucket, "ownershipControls", "OwnershipControls", "<Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule>");
        }

        const string Rule = "<Rule><Status>Enabled</Status><Filter><Prefix>copied/</Prefix></Filter>";
        using S3Client root = new(TestEndpoint.Of(node).ToOptions());
        await admin.SetRemoteTargetAsync(
            "photos", new() { Address = $"{far.Endpoint}copies", AccessKey = far.AccessKey, SecretKey = far.SecretKey }, Token);
        const string Destination = "<Destination><Bucket>arn:aws:s3:::copies</Bucket></Destination>";
        await SetAsync(root, "photos", "replication", "ReplicationConfiguration", $"{Rule}{Destination}</Rule>");
        await SetAsync(root, "photos", "lifecycle", "LifecycleConfiguration", $"{Rule}<Expiration><Days>9</Days></Expiration></Rule>");
    }

    private async Task FillAsync(TestEndpoint endpoint, string bucket)
    {
        using S3Client client = new(endpoint.ToOptions());
        using AmazonS3Client s3 = S3Clients.Create(endpoint);
        await PutAsync("plain", new("x-amz-meta-a", "b"), new("x-amz-tagging", "c=d"), new("x-amz-acl", "public-read"));
        await client.DeleteObjectAsync(bucket, "plain", Token);
        await PutAsync("kms", new(Sse, "aws:kms"), new($"{Sse}-aws-kms-key-id", "other"));
        await client.EncryptBucketAsync(bucket, Token);
        await PutAsync(
            "locked", new("x-amz-object-lock-mode", "COMPLIANCE"), new("x-amz-object-lock-retain-until-date", "2099-01-01T00:00:00Z"));
        await PutAsync("held", new KeyValuePair<string, string>("x-amz-object-lock-legal-hold", "ON"));
        using TransferUtility transfer = new(s3, new() { MinSizeBeforePartUpload = 1 << 20 });
        foreach ((string key, int size) in new[] { ("customer-small", 100), ("customer-parts", 6 << 20), ("parts", 6 << 20), ("empty", 0) })
        {
            TransferUtilityUploadRequest upload = new()
            {
                BucketName = bucket,
                Key = key,
                InputStream = new MemoryStream(RandomNumberGenerator.GetBytes(size)),
                ChecksumAlgorithm = ChecksumAlgorithm.SHA256,
            };
            (upload.ServerSideEncryptionCustomerMethod, upload.ServerSideEncryptionCustomerProvidedKey) = CustomerKeyOf(key);
            await transfer.UploadAsync(upload, Token);
        }

        Task PutAsync(string key, params KeyValuePair<string, string>[] headers)
        {
            byte[] content = RandomNumberGenerator.GetBytes(70_000);
            string checksum = Convert.ToBase64String(SHA256.HashData(content));
            return client.PutObjectAsync(bucket, key, content, [.. headers, new("x-amz-checksum-sha256", checksum)], Token);
        }
    }

    private (ServerSideEncryptionCustomerMethod? Method, string? Key) CustomerKeyOf(string key) =>
        key.StartsWith("customer", StringComparison.Ordinal) ? (ServerSideEncryptionCustomerMethod.AES256, _customerKey) : default;

    /// <summary>Describes everything that the two applications can see with their own keys.</summary>
    private async Task<List<string>> DescribeAsync(ProcessNode node)
    {
        List<string> lines = [];
        foreach ((int application, string bucket) in new[] { (0, "photos"), (1, "tenant") })
        {
            using S3Client client = new(EndpointOf(node, application).ToOptions());
            using AmazonS3Client s3 = S3Clients.Create(EndpointOf(node, application));
            lines.Add(string.Concat(await Task.WhenAll(Settings.Select(name => client.FindBucketSettingAsync(bucket, name, Token)))));
            await foreach (S3ListedVersion version in client.ListVersionsAsync(bucket, "", 1000, Token))
            {
                lines.Add($"{version} {version.ModifiedAt:O}");
                if (version.IsDeleteMarker)
                {
                    continue;
                }

                GetObjectRequest get = new() { BucketName = bucket, Key = version.Key, VersionId = version.Id, ChecksumMode = "ENABLED" };
                (get.ServerSideEncryptionCustomerMethod, get.ServerSideEncryptionCustomerProvidedKey) = CustomerKeyOf(version.Key);
                using GetObjectResponse read = await s3.GetObjectAsync(get, Token);
                lines.Add(Convert.ToHexString(await SHA256.HashDataAsync(read.ResponseStream, Token)));
                lines.Add($"{read.ChecksumSHA256} {read.Metadata["a"]} {read.ObjectLockRetainUntilDate} {read.ObjectLockLegalHoldStatus} "
                    + $"{read.ServerSideEncryptionMethod} {read.ServerSideEncryptionKeyManagementServiceKeyId}");
                lines.Add(await client.ReadSubresourceAsync(bucket, version, "acl", Token));
                lines.Add(await client.ReadSubresourceAsync(bucket, version, "tagging", Token));
            }
        }

        return lines;
    }
}
