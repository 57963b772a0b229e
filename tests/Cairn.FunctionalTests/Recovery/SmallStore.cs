using System.Security.Cryptography;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.Hosting;
using Cairn.Objects.Backups;
using Cairn.Objects.Engine;
using Cairn.Recovery;
using Cairn.Recovery.Restoring;
using Cairn.Recovery.Saving;
using Cairn.Recovery.Schedule;
using Cairn.Security.Keys;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Cairn.TablesApi.Stores;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>A real node on one drive, whose backups and restores a test starts by hand.</summary>
internal sealed class SmallStore(Node node, string folder) : IAsyncDisposable
{
    public const string TablesBucket = "lake";

    public S3Client Client { get; } = new(OptionsOf(node));

    public S3ClientOptions Options => OptionsOf(node);

    public Uri Address => new(node.Addresses.First());

    public string Folder => folder;

    public RecoveryNode Parts { get; } = new(
        node.Parts.Store,
        node.Parts.Cluster.Deployment,
        "node",
        CreateEnvironment(),
        NullLogger.Instance)
    {
        Root = () => node.Parts.Credentials.Root,
        MasterKeys = (MasterKeyring)node.Parts.Store.MasterKeys!,
        Tables = NodeTables.OpenForReading(node.Parts.Store, TablesBucket, CreateEnvironment()),
    };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<SmallStore> StartAsync(string folder)
    {
        Dictionary<string, string> variables = new()
        {
            ["CAIRN_ADDRESS"] = "127.0.0.1:0",
            ["CAIRN_CONSOLE_ADDRESS"] = "off",
            ["CAIRN_MASTER_KEY"] = "key:" + Convert.ToBase64String(new byte[32]),
        };
        Directory.CreateDirectory(folder);
        ServerOptions options = ServerOptions.Read([$"{folder}/drive"], _ => null, variables.GetValueOrDefault, variables.Keys);
        Assert.Empty(ServerOptionsValidator.Validate(options, out ServerModel? model));
        RootCredential root = new(S3Server.AccessKey, S3Server.SecretKey);
        return new SmallStore(await Node.StartAsync(model!, root, NullLoggerFactory.Instance, Token), folder);
    }

    public async Task PutAsync(string bucket, string key, int size = 10)
    {
        await Parts.Store.CreateBucketAsync(bucket, Token);
        await Client.PutObjectAsync(bucket, key, RandomNumberGenerator.GetBytes(size), Token);
    }

    public async Task<BackupProgress> BackUpAsync(BucketArchive archive, long checkpointBytes = long.MaxValue)
    {
        BackupProgress progress = Parts.CreateProgress();
        BackupRun previous = await archive.FindNewestRunAsync(Token) ?? BackupRun.None;
        previous = await new StoreRepair(Parts, progress).RunAsync(archive, previous, Token);
        CatalogUpdate update = new(Parts, archive, previous, progress) { CheckpointBytes = checkpointBytes };
        await new StoreBackup(Parts, update, progress).RunAsync(Token);
        return progress;
    }

    public Task RestoreAsync(BucketArchive archive, DateTimeOffset? time = null, bool isPartial = false) =>
        new StartupRestore(Parts, new(archive, "backup", [Parts.Name], _ => { }) { Time = time, IsPartialAllowed = isPartial })
            .RunAsync(Token);

    /// <summary>Performs all tasks that are due in a daily schedule, which keeps only the latest restore point.</summary>
    public async Task<BackupStatus> RunScheduleAsync(BucketArchive archive)
    {
        BackupWorker worker = new(Parts, archive, new("backup", Parts.Now, TimeSpan.FromDays(1), TimeSpan.Zero, TimeSpan.FromDays(1)));
        for (int tasks = 1; await worker.TakeStepAsync(Token) == TimeSpan.Zero; tasks++)
        {
            Assert.InRange(tasks, 1, 4);
        }

        return (await BackupStatus.FindAsync(Parts.Store.Documents, Token)).Demand()!;
    }

    /// <summary>Describes every bucket and version as a client sees it, including its tags and content.</summary>
    public async Task<List<string>> DescribeAsync()
    {
        List<string> lines = [];
        foreach (S3Bucket bucket in await Client.ListBucketsAsync(Token))
        {
            lines.Add($"{bucket.Name} {bucket.CreatedAt:O}");
            await foreach (S3ListedVersion version in Client.ListVersionsAsync(bucket.Name, "", 1000, Token))
            {
                using S3Object read = await Client.GetVersionAsync(bucket.Name, version, withContent: true, Token);
                string digest = Convert.ToHexString(await SHA256.HashDataAsync(read.Content, Token));
                lines.Add($"{version} {version.ModifiedAt:O} {digest} {read.GetHeaders().GetValueOrDefault("x-amz-tagging-count")}");
            }
        }

        return lines;
    }

    public ValueTask DisposeAsync()
    {
        Client.Dispose();
        return node.DisposeAsync();
    }

    private static S3ClientOptions OptionsOf(Node node) =>
        new() { Endpoint = new Uri(node.Addresses.First()), AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey };

    private static StoreEnvironment CreateEnvironment() => new(TimeProvider.System, new SystemEntropy(), new ThreadPoolScheduler());
}
