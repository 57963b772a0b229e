using System.Globalization;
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
    private const string AtRest = "at rest";

    // A node itself waits two seconds for each round of calls to a silent node, and five for its report.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(15);

    private int _contact;

    public ObservedLayout? Layout { get; private set; }

    public CodeProgress? CodeChange { get; private set; }

    /// <summary>The store's reason for refusing the last layout change, or null if it has not refused it.</summary>
    public string? Refusal { get; private set; }

    /// <summary>The store's remarks on the last layout change, such as why it has kept its code.</summary>
    public IReadOnlyList<string> Notes { get; private set; } = [];

    /// <summary>What the safety model has against a restart, or warns of, as sentences.</summary>
    public string SafetyRemarks { get; private set; } = "";

    public bool CanWrite { get; private set; }

    /// <summary>The last failure of a call, as a sentence.</summary>
    public string? Problem { get; private set; }

    /// <summary>Adds what the nodes and the layout report to what Kubernetes has reported.</summary>
    public async Task<ObservedNode[]> ObserveAsync(
        IEnumerable<ObservedNode> nodes, string? desiredCode, CancellationToken cancellationToken)
    {
        var reports = await Task.WhenAll(nodes.Select(node => AskAsync(node, cancellationToken)));
        CanWrite = reports.Any(report => report.Status?.CanWrite == true);
        LayoutReport? layout = null;
        if (reports.MaxBy(report => report.Status?.CanWrite) is (var contact, { } status))
        {
            // The node reads the layout from a majority, so the result is current.
            _contact = contact.Index;
            layout = await TryCallAsync(_contact, (admin, limit) => admin.GetLayoutAsync(limit), cancellationToken);
            if (layout is not null)
            {
                ObservedCode code = await ObserveCodeAsync(status.Layout, layout, desiredCode, cancellationToken);
                CodeChange = CodeProgress.Find(status.Layout);
                string? move = DescribeMove(layout, status.Layout.CodeChange?.WaitsFor);
                Layout = new(layout.Epoch, code, layout.Drives.Count(drive => drive.Duty == "left"), move);
            }
        }

        ObservedNode[] observed = [.. reports.Select(one => layout is null ? one.Node : AddRole(one.Node, layout))];

        // An upgrade begins with the last node, so that one is the most likely to have the safety model.
        if (observed.LastOrDefault(node => node is { IsMember: true, IsHealed: true }) is { } last
            && !await TryCallAsync(last.Index, AllowsRestartAsync, cancellationToken))
        {
            return [.. observed.Select(node => node with { IsHealed = false })];
        }

        return observed;
    }

    private async Task<bool> AllowsRestartAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        if (await admin.FindVerifiedRestartTurnAsync(cancellationToken) is not { } report)
        {
            SafetyRemarks = "A node runs an older release, so hanging drives and broken links may go unnoticed.";
            return true;
        }

        SafetyRemarks = string.Join(' ', report.WaitsFor.Concat(report.Warnings ?? []));
        return report.WaitsFor.Count == 0;
    }

    /// <summary>Changes the layout unless it has changed since it was observed.</summary>
    /// <returns>Null on success, and otherwise a sentence about the failure.</returns>
    public async Task<string?> TryChangeLayoutAsync(
        StoreDecision decision, Dictionary<string, string> zones, CancellationToken cancellationToken)
    {
        string[] nodes = [.. decision.Nodes.Select(names.Node)];
        LayoutChangeRequest change = new()
        {
            Epoch = Layout!.Epoch,
            Add = decision.Action == StoreAction.AddToLayout ? nodes : [],
            Drain = decision.Action == StoreAction.Drain ? nodes : [],
            Keep = decision.Action == StoreAction.CancelDrain ? nodes : [],
            Zones = zones,
            Code = decision.Code == ObservedCode.Keep ? null : decision.Code,
            KeepCode = decision.Code == ObservedCode.Keep,
        };
        LayoutPlanReport? applied =
            await TryCallAsync(_contact, (admin, limit) => admin.ApplyLayoutAsync(change, limit), cancellationToken);
        Notes = applied?.Notes ?? [];
        return applied is null ? Refusal ?? Problem : null;
    }

    private async Task<ObservedCode> ObserveCodeAsync(
        LayoutStatus status, LayoutReport layout, string? desiredCode, CancellationToken cancellationToken)
    {
        // Older images report their code only in the status, and never change it.
        if (layout.Code?.Split('+') is not [string data, string parity])
        {
            return new(status.Width - status.StandardParity, status.StandardParity, IsFixed: null);
        }

        CultureInfo invariant = CultureInfo.InvariantCulture;
        ObservedCode code = new(int.Parse(data, invariant), int.Parse(parity, invariant), layout.IsCodeFixed);
        if (desiredCode != ObservedCode.Automatic
            || layout is not { IsCodeFixed: false, State: AtRest, Candidates: [] })
        {
            return code;
        }

        // A refusal also means that the code is outgrown. The operator then reports why it cannot change.
        LayoutChangeRequest change = new() { Code = desiredCode };
        LayoutPlanReport? plan =
            await TryCallAsync(_contact, (admin, limit) => admin.PlanLayoutAsync(change, limit), cancellationToken);
        return code with { IsOutgrown = plan?.ChangesCode == true || Refusal is not null };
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
        int waiting = layout.Candidates.Where(other => other.Node == name).Sum(own => own.Drives.Count);
        NodeRole role = waiting > 0 ? NodeRole.Candidate : NodeRole.None;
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
            Zone = drives.FirstOrDefault(drive => drive.Duty != "left")?.Zone,
            Drives = drives.Count(drive => drive.Duty != "left"),
            WaitingDrives = waiting,
            IsVoter = layout.Voters.Contains(name),
            DrainedDrives = string.Join(',', drives.Where(drive => drive.Duty == "left").Select(drive => drive.Id)),
        };
    }

    private string? DescribeMove(LayoutReport layout, string? obstacle) => layout.State switch
    {
        AtRest => null,
        "stopped" => "An administrator has stopped the layout change. Continue it with 'cairn admin layout resume'.",
        _ when CodeChange is { } change =>
            $"Changing the erasure code from {change.From} to {change.To}: "
                + $"{DescribeStage(layout, change)} {obstacle}".TrimEnd(),
        _ => $"Moving data: {layout.Waiting + layout.UnderWay} shards of partitions remain.",
    };

    private static string DescribeStage(LayoutReport layout, CodeProgress change) => change.Stage == "announced"
        ? $"{layout.Waiting + layout.UnderWay} shards of partitions must move first."
        : $"{change.Percent}% of the stage '{change.Stage}' is done.";

    private async Task<T?> TryCallAsync<T>(
        int node, Func<AdminClient, CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(CallTimeout);
        using AdminClient admin = new(options with { ConnectAsync = token => ConnectAsync(node, token) });
        Refusal = null;
        try
        {
            return await call(admin, limit.Token);
        }
        catch (AdminException refusal) when (refusal.Code == "LayoutRefused")
        {
            Refusal = refusal.Message.Split(": ", 2)[^1];
            return default;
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
