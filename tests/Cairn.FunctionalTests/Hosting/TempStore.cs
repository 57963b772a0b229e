using System.Security.Cryptography;
using Cairn.Admin.Status;
using Cairn.Drives;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Mounting;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Store;
using Cairn.S3.Settings;
using Cairn.Security.Keys;

namespace Cairn.FunctionalTests.Hosting;

/// <summary>A real store on four drives in temporary folders.</summary>
internal sealed class TempStore : IAsyncDisposable
{
    public const string Node = "node";

    /// <summary>New objects take the first one.</summary>
    public static readonly string[] MasterKeyNames = ["test-key", "older/key", "spare-key"];

    private const int DriveCount = 4;

    private readonly string _root;
    private readonly LocalDriveSet _drives;

    private TempStore(
        string root, LocalDriveSet drives, ObjectStore store, StoreLayout layout, StoreEnvironment environment)
    {
        Environment = environment;
        _root = root;
        _drives = drives;
        Store = store;
        Cluster = new ClusterSources
        {
            Deployment = drives.Deployment.ToString(),
            OwnNode = Node,
            Version = "0.0-test",
            ClusterAddresses = new Dictionary<string, string>(),
            Layout = () => layout,
        };
    }

    public ObjectStore Store { get; }

    public StoreEnvironment Environment { get; }

    public ClusterSources Cluster { get; }

    /// <param name="drive">Bounds of the drives; null: none keeps room for deletes.</param>
    public static async Task<TempStore> StartAsync(LocalDriveOptions? drive = null)
    {
        string root = Directory.CreateTempSubdirectory("cairn-functional-").FullName;
        var environment = new StoreEnvironment(TimeProvider.System, new SystemEntropy(), new PoolWork());
        string[] paths = [.. Enumerable.Range(1, DriveCount).Select(number => Path.Combine(root, "drive" + number))];
        LocalDriveSet drives = await LocalDriveSet.OpenAsync(paths, new OsDriveOptions
        {
            Time = environment.Time,
            Entropy = environment.Entropy,
            Scheduler = environment.Work,
            Index = new RocksDbSizes { CacheBytes = 16 << 20, WriteBufferBytes = 4 << 20 },
            Drive = drive ?? new LocalDriveOptions { ReserveBytes = 0, ReservePercent = 0 },
        });
        LayoutDrive[] layout = [.. drives.Plan.Formats.Select(format => new LayoutDrive(format.Drive, Node))];
        StoreLayout planned = LayoutPlanner.PlanFirst(layout);
        MasterKeyring masterKeys = new(environment);
        masterKeys.Take(
            [.. MasterKeyNames.Select(name => new MasterKey(name, RandomNumberGenerator.GetBytes(SecretKey.SizeBytes)))], "memory");
        ObjectStore store = ObjectStore.Open(new ObjectStoreParts
        {
            Layout = planned,
            Drives = [.. drives.Bays],
            Bays = drives.Bays,
            Environment = environment,
            MasterKeys = masterKeys,
        });
        masterKeys.Follow(store.Documents);
        store.Jobs.StartLifecycle(new LifecycleParts(LifecycleDocument.Find) { Day = new LifecycleDay(TimeSpan.FromSeconds(2)) });
        store.Jobs.StartRotations();
        return new TempStore(root, drives, store, planned, environment);
    }

    /// <summary>All files of the drives.</summary>
    public string[] Files => Directory.GetFiles(_root, "*", SearchOption.AllDirectories);

    /// <summary>Files of the drives that hold these bytes.</summary>
    public int CountFilesWith(byte[] bytes) => Directory.EnumerateFiles(_root, "*", SearchOption.AllDirectories).Count(path =>
    {
        if (Path.GetFileName(path) == "lock")
        {
            return false;
        }

        try
        {
            using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            byte[] content = new byte[file.Length];
            return content.AsSpan(0, file.ReadAtLeast(content, content.Length, throwOnEndOfStream: false)).IndexOf(bytes) >= 0;
        }
        catch (FileNotFoundException)
        {
            // Another test, or a flush of the index, has removed it since the folder was listed.
            return false;
        }
    });

    public async ValueTask DisposeAsync()
    {
        await Store.DisposeAsync();
        await _drives.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }
}
