using Cairn.Cluster.Questions;
using Cairn.Cluster.RemoteDrives;
using Cairn.Cluster.Transport;
using Cairn.Drives.Bays;
using Cairn.Objects.Engine;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Store;

namespace Cairn.TestSupport.Simulation.Clusters;

/// <summary>What one process of a node has running once it serves; closed in the order of the server.</summary>
internal sealed class ClusterMachinery(
    SimCluster cluster, FormedLayout formed, NodeServer server, RemoteNode?[] others, IReadOnlyList<DriveBay> bays)
    : IAsyncDisposable
{
    public StoreLayout Layout { get; private set; } = formed.Layout;

    public ObjectStore Store { get; set; } = null!;

    public ILayoutRegister Register => formed.Register;

    public IReadOnlyList<DriveBay> Bays => bays;

    public required ClusterQuestions Questions { get; init; }

    public required LayoutStanding Standing { get; init; }

    public required LayoutAdministration Administration { get; init; }

    /// <summary>Links to the other nodes, by name.</summary>
    public IReadOnlyList<(string Node, NodeLink Link)> Others =>
        [.. others.Index().Where(other => other.Item is not null).Select(other => (cluster.Names[other.Index], other.Item!.Link))];

    /// <summary>Takes layouts in from now on, once the others know of this node.</summary>
    public async Task ServeAsync(string node, StoreEnvironment environment)
    {
        Standing.Moves = () => Store.Layouts.MoveCounts;
        Standing.Heard = epoch =>
        {
            if (epoch > Standing.Epoch)
            {
                formed.Watch.Hurry();
            }
        };
        Store.Layouts.Outdated = formed.Watch.Hurry;
        Standing.Take(Layout);
        await Arrival.AwaitKnownAsync(formed.Register, Layout, environment.Time, CancellationToken.None);
        Store.Jobs.Start("layout", async stopping =>
        {
            await formed.Watch.LookAsync(TakeAsync, stopping);
            return TimeSpan.Zero;
        });
        Store.Layouts.StartMoving(node, new MoveOptions());
    }

    public RemoteDrive DriveOf(LayoutDrive drive) => others[cluster.NumberOf(drive.Node)]!.GetDrive(drive.Id);

    public async ValueTask DisposeAsync()
    {
        await Store.DisposeAsync();
        await server.DisposeAsync();
        foreach (RemoteNode? other in others)
        {
            if (other is not null)
            {
                await other.Link.DisposeAsync();
            }
        }

        foreach (DriveBay bay in bays)
        {
            await bay.DisposeAsync();
        }
    }

    private async ValueTask TakeAsync(StoreLayout next)
    {
        RemoteDrive[] arrived =
            [.. next.Drives.Where(drive => Layout.Drives.All(known => known.Id != drive.Id)).Select(DriveOf)];
        Standing.Open(next);
        await Store.Layouts.TakeLayoutAsync(next, arrived);
        Layout = next;
        Standing.Take(next);
    }
}
