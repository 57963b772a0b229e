using System.Net;
using System.Net.Sockets;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Operator.Resources;
using Cairn.Operator.Stores.Planning;

namespace Cairn.Operator.Stores;

/// <summary>Calls the admin API of a Store's nodes during one pass.</summary>
/// <remarks>
/// Purpose: each node knows best about its own drives, so the calls go to the pods' addresses. Certificates are still checked against
/// the name of the Service. Failure: a node that does not respond is neither healed nor safe to stop.
/// </remarks>
internal sealed class StoreNodes(StoreNames names, StoreObjects objects, S3ClientOptions options, int drivesPerNode)
{
    // A node itself waits two seconds for each round of calls to a silent node.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private int _contact;

    public ObservedLayout? Layout { get; private set; }

    public bool CanWrite { get; private set; }

    /// <summary>The last failure of a call, as a sentence.</summary>
    public string? Problem { get; private set; }

    /// <summary>Adds what the nodes and the layout report to what Kubernetes has reported.</summary>
    public async Task<ObservedNode[]> ObserveAsync(IEnumerable<ObservedNode> nodes, CancellationToken cancellationToken)
    {
        var reports = await Task.WhenAll(nodes.Select(node => AskAsync(node, cancellationToken)));
        CanWrite = reports.Any(report => report.Status?.CanWrite == true);
        LayoutReport? layout = null;
        if (reports.MaxBy(report => report.Status?.CanWrite) is (var contact, { } status))
        {
            // The node reads the layout from a majority, so the result is current.
            _contact = contact.Index;
            layout = await TryCallAsync(_contact, (admin, limit) => admin.GetLayoutAsync(limit), cancellationToken);
            Layout = layout is null ? null : new(
                layout.Epoch, status.Layout.Width, layout.Drives.Count(drive => drive.Duty == "left"), DescribeMove(layout));
        }

        return [.. reports.Select(report => layout is null ? report.Node : AddRole(report.Node, layout))];
    }

    /// <summary>Changes the layout unless it has changed since it was observed. After a failure, see <see cref="Problem"/>.</summary>
    public async Task<bool> TryChangeLayoutAsync(StoreDecision decision, CancellationToken cancellationToken)
    {
        string[] nodes = [.. decision.Nodes.Select(names.Node)];
        LayoutChangeRequest change = new()
        {
            Epoch = Layout!.Epoch,
            Add = decision.Action == StoreAction.AddToLayout ? nodes : [],
            Drain = decision.Action == StoreAction.Drain ? nodes : [],
            Keep = decision.Action == StoreAction.CancelDrain ? nodes : [],
        };
        return await TryCallAsync(_contact, (admin, limit) => admin.ApplyLayoutAsync(change, limit), cancellationToken) is not null;
    }

    private async Task<(ObservedNode Node, ClusterStatus? Status)> AskAsync(ObservedNode node, CancellationToken cancellationToken)
    {
        if (!node.IsReady
            || await TryCallAsync(node.Index, (admin, limit) => admin.GetClusterAsync(limit), cancellationToken) is not { } status)
        {
            return (node, null);
        }

        DriveStatus[] drives = [.. status.Nodes.Where(other => other.Name == names.Node(node.Index)).SelectMany(own => own.Drives)];
        node = node with
        {
            IsHealed = status.IsWhole && status.Nodes.All(other => other is { Drives.Count: 0 } or { State: "active", IsSuspect: false }),
            CanStop = await TryCallAsync(node.Index, (admin, limit) => admin.CanStopAsync(limit), cancellationToken),
            UsedBytes = drives.Sum(drive => drive.UsedBytes ?? 0),
            SizeBytes = drives.Sum(drive => (drive.UsedBytes + drive.FreeBytes) ?? 0),
        };
        return (node, status);
    }

    private ObservedNode AddRole(ObservedNode node, LayoutReport layout)
    {
        string name = names.Node(node.Index);
        LayoutDriveReport[] drives = [.. layout.Drives.Where(drive => drive.Node == name)];
        NodeRole role = layout.Candidates.Any(candidate => candidate.Node == name) ? NodeRole.Candidate : NodeRole.None;
        if (drives.Any(drive => drive.Duty == "active"))
        {
            role = NodeRole.Active;
        }
        else if (drives.Count(drive => drive.Duty == "leaving") is > 0 and int leaving)
        {
            role = leaving == drivesPerNode ? NodeRole.Leaving : NodeRole.PartlyLeft;
        }

        return node with
        {
            Role = role,
            IsVoter = layout.Voters.Contains(name),
            DrainedDrives = string.Join(',', drives.Where(drive => drive.Duty == "left").Select(drive => drive.Id)),
        };
    }

    private static string? DescribeMove(LayoutReport layout) => layout.State switch
    {
        "at rest" => null,
        "stopped" => "An administrator has stopped the layout change. Continue it with 'cairn admin layout resume'.",
        _ => $"Moving data: {layout.Waiting + layout.UnderWay} shards of partitions remain.",
    };

    private async Task<T?> TryCallAsync<T>(
        int node, Func<AdminClient, CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(CallTimeout);
        using AdminClient admin = new(options with { ConnectAsync = token => ConnectAsync(node, token) });
        try
        {
            return await call(admin, limit.Token);
        }
        catch (Exception failure) when (failure is AdminException or HttpRequestException or IOException or OperationCanceledException
            && !cancellationToken.IsCancellationRequested)
        {
            Problem = $"A request to node {node} failed: {ApiCalls.Describe(failure)}";
            return default;
        }
    }

    private async ValueTask<Stream> ConnectAsync(int node, CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(objects.FindPod(node)!.Status.PodIP), StoreNames.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
