using Cairn.Admin.Status;
using Cairn.Drives;
using Cairn.Drives.Mounting;
using Cairn.Hosting;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Objects.Store;
using Cairn.Server.Composition;

namespace Cairn.FunctionalTests.Health;

/// <summary>A store on four drives whose reserve is larger than any disk. No setting of a node can produce this state.</summary>
internal sealed class FullStore(string root, LocalDriveSet drives, ObjectStore store, StoreLayout layout) : IAsyncDisposable
{
    private const string Node = "node";

    public ObjectStore Store => store;

    public ClusterSources Cluster { get; } = new()
    {
        Deployment = drives.Deployment.ToString(),
        OwnNode = Node,
        Version = "0.0-test",
        ClusterAddresses = new Dictionary<string, string>(),
        Layout = () => layout,
    };

    public static async Task<FullStore> StartAsync()
    {
        string root = Directory.CreateTempSubdirectory("cairn-functional-").FullName;
        StoreEnvironment environment = new(TimeProvider.System, new SystemEntropy(), new ThreadPoolScheduler());
        string[] paths = [.. Enumerable.Range(1, 4).Select(number => Path.Combine(root, "drive" + number))];
        LocalDriveSet drives = await LocalDriveSet.OpenAsync(paths, new OsDriveOptions
        {
            Time = environment.Time,
            Entropy = environment.Entropy,
            Scheduler = environment.Work,
            Drive = new LocalDriveOptions { ReserveBytes = 1L << 60 },
        });
        StoreLayout layout = LayoutPlanner.PlanFirst([.. drives.Plan.Formats.Select(format => new LayoutDrive(format.Drive, Node))]);
        ObjectStore store = ObjectStore.Open(
            new ObjectStoreParts { Layout = layout, Drives = [.. drives.Bays], Bays = drives.Bays, Environment = environment });
        return new FullStore(root, drives, store, layout);
    }

    public async ValueTask DisposeAsync()
    {
        await store.DisposeAsync();
        await drives.DisposeAsync();
        Directory.Delete(root, recursive: true);
    }
}
