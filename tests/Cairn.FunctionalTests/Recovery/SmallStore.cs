using System.Net;
using System.Security.Cryptography;
using Cairn.Admin.Calls;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.Hosting;
using Cairn.Http.Hosting;
using Cairn.Objects.Backups;
using Cairn.Objects.Engine;
using Cairn.S3.Settings;
using Cairn.Security.Keys;
using Cairn.Server.Composition;
using Cairn.Server.Options;
using Cairn.StoreBackup;
using Cairn.StoreBackup.Format;
using Cairn.StoreBackup.Restoring;
using Cairn.StoreBackup.Saving;
using Cairn.StoreBackup.Schedule;
using Cairn.TablesApi.Stores;
using Cairn.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cairn.FunctionalTests.Recovery;

/// <summary>A real node on one drive, whose backups and restores a test starts by hand.</summary>
internal sealed class SmallStore(ApiParts parts, Uri address, IAsyncDisposable[] owned) : IAsyncDisposable
{
    public const string TablesBucket = "lake";

    public S3Client Client { get; } = new(OptionsOf(address));

    public S3ClientOptions Options => OptionsOf(address);

    public Uri Address => address;

    /// <summary>The directory that holds the drive, or null if the drive is in memory.</summary>
    public string? Folder { get; private init; }

    public RecoveryNode Parts { get; } = new(parts.Store, parts.Cluster.Deployment, "node", CreateEnvironment(), NullLogger.Instance)
    {
        Root = () => parts.Credentials.Root,
        MasterKeys = (MasterKeyring)parts.Store.MasterKeys!,
        Tables = NodeTables.OpenForReading(parts.Store, TablesBucket, CreateEnvironment()),
    };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<SmallStore> StartAsync(string folder, TimeProvider? clock = null)
    {
        Dictionary<string, string> variables = new()
        {
            ["CAIRN_ADDRESS"] = "127.0.0.1:0",
            ["CAIRN_CONSOLE_ADDRESS"] = "off",
            ["CAIRN_AWS_LABELS"] = "on",
            ["CAIRN_MASTER_KEY"] = "key:" + Convert.ToBase64String(new byte[32]),
        };
        Directory.CreateDirectory(folder);
        ServerOptions options = ServerOptions.Read([$"{folder}/drive"], _ => null, variables.GetValueOrDefault, variables.Keys);
        Assert.Empty(ServerOptionsValidator.Validate(options, out ServerModel? model));
        RootCredential root = new(S3Server.AccessKey, S3Server.SecretKey);
        model = clock is null ? model! : model! with { MachineTime = clock };
        Node node = await Node.StartAsync(model, root, NullLoggerFactory.Instance, Token);
        return new SmallStore(node.Parts, new Uri(node.Addresses.First()), [node]) { Folder = folder };
    }

    /// <summary>Starts the same store on a drive in memory, which is much faster. Its master key is random.</summary>
    public static async Task<SmallStore> StartInMemoryAsync()
    {
        MemoryNode? node = null;
        using ReservedAddress reserved = ReservedAddress.Take("address", new ListenAddress(IPAddress.Loopback, 0), https: null);
        HttpEndpoint endpoint = await HttpEndpoint.StartAsync(
            reserved,
            async context => await node!.TryHandleAsync(context, isForConsole: false),
            NullLoggerFactory.Instance,
            new EndpointOptions());
        Uri address = new(endpoint.Addresses.First());
        node = await MemoryNode.StartAsync(new(new(S3Server.AccessKey, S3Server.SecretKey), new S3Options(), ["key"]), address, Token);
        return new SmallStore(node.Parts, address, [node, endpoint]);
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
        await new StoreCapture(Parts, update, progress).RunAsync(Token);
        return progress;
    }

    public Task RestoreAsync(BucketArchive archive, DateTimeOffset? time = null, bool isPartial = false) =>
        new StartupRestore(Parts, new(archive, "backup", [Parts.Name], InstallKeys) { Time = time, IsPartialAllowed = isPartial })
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

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        foreach (IAsyncDisposable part in Interlocked.Exchange(ref owned, []))
        {
            await part.DisposeAsync();
        }
    }

    private static S3ClientOptions OptionsOf(Uri address) =>
        new() { Endpoint = address, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey };

    private static StoreEnvironment CreateEnvironment() => new(TimeProvider.System, new SystemEntropy(), new ThreadPoolScheduler());

    /// <summary>All stores with a directory are started with the same master key.</summary>
    private void InstallKeys(StoreManifest manifest)
    {
        if (Folder is null)
        {
            Parts.MasterKeys.Take(manifest.ParseMasterKeys(), source: null);
        }
    }
}
