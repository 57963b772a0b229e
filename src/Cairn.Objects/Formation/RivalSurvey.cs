using Cairn.Cluster.Transport;

namespace Cairn.Objects.Formation;

/// <summary>Finds the connected nodes that are foreign to each other.</summary>
/// <remarks>
/// Purpose: a node whose own marks contradict neither copy of a store, such as an empty one, could otherwise count the
/// votes of both, and carry the layout of one to the other.
/// Rule: a node is outvoted if it is foreign to the holders of another layout, and those are at least as many as the
/// holders of its own. Nodes that have forked from this one outvote nobody.
/// Concurrency: any caller. Calls share a survey for as long as the same processes are connected, so that one consensus
/// round never counts nodes that different surveys have admitted.
/// See: docs/design/formation.md.
/// </remarks>
/// <param name="nodes">All nodes.</param>
/// <param name="own">This node.</param>
/// <param name="readAsync">Reads the history of a node, or returns null.</param>
internal sealed class RivalSurvey(LinkedNodes nodes, FormationService own, Func<int, Task<NodeHistory?>> readAsync)
{
    /// <summary>The holders of one layout have nearly the same marks, and comparing all pairs would take cubic time.</summary>
    private const int MaxWitnesses = 3;

    private readonly Lock _gate = new();
    private NodeIdentity?[] _peers = [];
    private Task<Finding[]>? _survey;
    private volatile Finding[] _latest = [];

    /// <returns>Null if the node's history cannot be read now.</returns>
    public async Task<bool?> IsOutvotedAsync(int node)
    {
        NodeIdentity?[] peers = [.. Enumerable.Range(0, nodes.Count).Select(nodes.PeerOf)];
        Task<Finding[]> survey;
        lock (_gate)
        {
            if (_survey is null || !peers.SequenceEqual(_peers))
            {
                _peers = peers;
                _survey = RunAsync(peers);
            }

            survey = _survey;
        }

        Finding finding = (await survey)[node];
        if (finding is { History: not null, IsOutvoted: false })
        {
            return false;
        }

        // The node may have recovered or changed its layout. The new result applies from the next round on.
        Task<Finding[]> next = RunAsync(peers);
        await next;
        lock (_gate)
        {
            _survey = _survey == survey ? next : _survey;
        }

        return finding.IsOutvoted ? true : null;
    }

    /// <summary>Returns the names of the connected nodes with a layout if all of them are outvoted.</summary>
    public string[] FindTie()
    {
        Finding[] holders = [.. _latest.Where(finding => finding.HasLayout)];
        return holders.All(finding => finding.IsOutvoted && nodes.PeerOf(finding.Node) == finding.Peer)
            ? [.. holders.Select(finding => nodes.Names[finding.Node])]
            : [];
    }

    /// <summary>Frees the histories, which are large in a large cluster.</summary>
    public void Clear()
    {
        lock (_gate)
        {
            _survey = null;
            _latest = [];
        }
    }

    private async Task<Finding[]> RunAsync(NodeIdentity?[] peers)
    {
        // Only new processes are called, unless there was a conflict, which a history that has since changed may have caused.
        Finding[] known = _latest;
        known = known.Any(finding => finding.IsOutvoted) ? [] : known;
        Finding[] findings = await Task.WhenAll(peers.Select(async (peer, node) =>
            known.ElementAtOrDefault(node) is { History: not null } before && before.Peer == peer
                ? before
                : new Finding(node, peer, peer is null ? null : await readAsync(node))));
        IGrouping<string, NodeHistory>[] layouts =
            [.. findings.Where(finding => finding.HasLayout).GroupBy(finding => finding.History!.LayoutHash, finding => finding.History!)];
        if (layouts.Length > 1)
        {
            NodeHistory ours = NodeHistory.Of(vote: null, own.Bays);
            (int Count, NodeHistory[] Witnesses)[] camps =
            [
                .. layouts.Select(holders =>
                    (holders.Count(), holders.Take(MaxWitnesses).Where(holder => !ours.HasForkedFrom(holder)).ToArray())),
            ];
            foreach (Finding finding in findings.Where(finding => finding.HasLayout).ToArray())
            {
                int allies = layouts.First(holders => holders.Key == finding.History!.LayoutHash).Count();
                bool isOutvoted = camps.Any(camp => camp.Count >= allies && camp.Witnesses.Any(finding.History!.IsForeignTo));
                findings[finding.Node] = finding with { IsOutvoted = isOutvoted };
            }
        }

        _latest = findings;
        return findings;
    }

    private sealed record Finding(int Node, NodeIdentity? Peer, NodeHistory? History, bool IsOutvoted = false)
    {
        public bool HasLayout => History is { LayoutHash.Length: > 0 };
    }
}
