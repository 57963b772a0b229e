namespace Cairn.Cluster.Transport;

/// <summary>Finds out whether another node runs a release that is too old to work with this one.</summary>
public static class PeerRelease
{
    /// <summary>Tells the operator that a node is too old, and what to do.</summary>
    public static string DescribeUnsupported(string node) =>
        $"Node {node} runs a release older than 0.3.0, which cannot work with the new release. Upgrade through 0.3.0 or "
        + "0.4.0, or stop all nodes of its cluster and start the new release on all of them.";

    /// <summary>Asks a node once for the versions that it supports. Only an authenticated node can respond.</summary>
    /// <returns>Null if the node is unreachable, refuses, or does not respond within the connect timeout.</returns>
    public static async Task<ProtocolRange?> AskAsync(
        string node, NodeAddress address, INodeTransport transport, TransportParts parts)
    {
        ArgumentNullException.ThrowIfNull(transport);
        ArgumentNullException.ThrowIfNull(parts);
        using CancellationTokenSource timeout = new(parts.Options.ConnectTimeout, parts.Time);
        try
        {
            IFrameConnection connection = await transport.ConnectAsync(address, timeout.Token);
            Hello hello = new(parts.Identity, LinkLane.Calls, Number: 1) { Wanted = node };
            await using LinkSession session =
                await LinkSession.OpenAsync(connection, parts, hello, static _ => { }, timeout.Token);
            return session.Peer.Versions;
        }
        catch (TransportException failure)
        {
            return failure.OlderVersions;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
