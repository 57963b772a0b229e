using Cairn.Cluster.Transport;
using Cairn.Objects.Checks;
using Cairn.Objects.Store;

namespace Cairn.Objects.Jobs;

/// <summary>The background work of all nodes, as an administrator sees and starts it through one of them.</summary>
/// <remarks>
/// A check is shared out: each node looks at its own drives. Two checks that are started at once on two nodes may each
/// get a part of the nodes; both end, and say which nodes they lack. To compare contents, the nodes divide all objects
/// among themselves.
/// </remarks>
/// <param name="store">Of this node.</param>
/// <param name="node">What the layout calls this node.</param>
/// <param name="others">Links to all other nodes, by name.</param>
/// <param name="time">For deadlines.</param>
public sealed class ClusterJobs(
    ObjectStore store, string node, Func<IReadOnlyList<(string Node, NodeLink Link)>> others, TimeProvider time)
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    /// <summary>This node alone, from memory.</summary>
    public NodeJobs Own => NodeJobs.Of(node, store);

    /// <summary>All nodes, each as it tells itself; a node that does not answer has a deadline of two seconds.</summary>
    public async ValueTask<IReadOnlyList<NodeJobs>> AskAsync(CancellationToken cancellationToken) =>
    [
        Own,
        .. await Task.WhenAll(others().Select(other => CallAsync(
            other, Frame.To(ServiceNumbers.Jobs, JobMessages.Tell), cancellationToken))),
    ];

    /// <summary>Has all nodes check their drives, unless a check goes on.</summary>
    /// <returns>The nodes, and whether the check is a new one.</returns>
    public async ValueTask<(IReadOnlyList<NodeJobs> Nodes, bool IsNew)> StartCheckAsync(
        CheckRequest request, CancellationToken cancellationToken)
    {
        IReadOnlyList<NodeJobs> present = await AskAsync(cancellationToken);
        if (present.Any(told => told.Check is { IsRunning: true }))
        {
            return (present, false);
        }

        string[] able = [.. present.Where(told => told.Jobs is not null).Select(told => told.Node)];
        List<string> comparing = [.. present.Where(told => told.ComparesContents && request.Verifies).Select(told => told.Node)];
        NodeJobs[] started = await Task.WhenAll(others().Where(other => able.Contains(other.Node)).Select(other => CallAsync(
            other,
            JobMessages.Encode(
                Frame.To(ServiceNumbers.Jobs, JobMessages.StartCheck), RequestFor(other.Node), JobsJson.Default.CheckRequest),
            cancellationToken)));
        store.Healing.StartCheck(RequestFor(node));
        return ([Own, .. started, .. present.Where(told => told.Jobs is null)], true);

        CheckRequest RequestFor(string name) =>
            comparing.IndexOf(name) is >= 0 and int index ? request with { Contents = new(index, comparing.Count) } : request;
    }

    private async Task<NodeJobs> CallAsync((string Node, NodeLink Link) other, Frame request, CancellationToken cancellationToken)
    {
        NodeJobs silent = new(other.Node, null, null);
        using CancellationTokenSource deadline = new(Deadline, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            using CallReply reply = await other.Link.CallAsync(request, either.Token);
            return reply.IsOk
                ? JobMessages.Decode(reply.Payload, JobsJson.Default.NodeJobs) with { Node = other.Node }
                : silent;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return silent;
        }
        catch (MessageFormatException)
        {
            return silent;
        }
    }
}
