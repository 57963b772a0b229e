using Cairn.Cluster.Agreement;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Primitives.Clocks;

namespace Cairn.Objects.Formation;

/// <summary>Lets the only node of a store take the name and the zone with which it is started.</summary>
/// <remarks>
/// Purpose: other nodes reach a node by its name in the layout. A node that was started with plain paths, or as
/// localhost, therefore needs another name before it can become part of a cluster.
/// Steps: (1) ask the other nodes of the arguments for their votes; (2) refuse to continue if one of them has voted,
/// or has a copy of these drives; (3) change the layout, on which this node is the only voter.
/// Invariants: a node takes a new name only after every other node has responded that it is new. Two copies of one
/// store therefore cannot both enter a cluster, and the new nodes cannot form a store of their own, because they need
/// every node to respond that it is new.
/// Failure: the change is one write of this node's vote, so a crash leaves either the old name or the new one.
/// See: docs/design/formation.md.
/// </remarks>
/// <param name="nodes">The nodes of the arguments.</param>
/// <param name="acceptor">The acceptor of this node.</param>
/// <param name="clock">Issues the ballots of the agreement.</param>
/// <param name="environment">Provides time and randomness.</param>
/// <param name="waiting">Receives what the node is waiting for.</param>
internal sealed class SingleNodeStart(
    IFormationNodes nodes,
    AgreementAcceptor acceptor,
    HybridClock clock,
    StoreEnvironment environment,
    Action<string> waiting) : IAgreementPeers
{
    /// <summary>
    /// How long a node that keeps its name waits for the others, which know a newer layout if its drives were restored
    /// from a snapshot. A reachable node connects within this time.
    /// </summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly long _started = environment.Time.GetTimestamp();
    private bool _isComplete;

    /// <summary>The name that this node has given up during this start, or null.</summary>
    public string? FormerName { get; private set; }

    /// <summary>Returns the name that a node has to give up, or null if it keeps its name or must not change it.</summary>
    public static string? FindFormerName(StoreLayout layout, NodeDescription node) =>
        IsSingle(layout) && layout.Voters[0] != node.Name ? layout.Voters[0] : null;

    /// <param name="known">The descriptions of all nodes, with null for those that did not respond.</param>
    /// <param name="refuseDifferences">Throws if the nodes were started with different arguments.</param>
    /// <param name="cancellationToken">After cancellation, the layout may or may not have changed.</param>
    /// <returns>Whether the start can continue. If not, call this again later.</returns>
    /// <exception cref="FormationException">Another node is not new.</exception>
    public async ValueTask<bool> TryCompleteAsync(
        NodeDescription?[] known, Action<StoreLayout> refuseDifferences, CancellationToken cancellationToken)
    {
        if (!_isComplete)
        {
            _isComplete = await TryStepAsync(known, refuseDifferences, cancellationToken);
        }

        return _isComplete;
    }

    public Electorate ElectorateOf(AgreedDocument document) => new([nodes.Names[nodes.Self]]);

    public async ValueTask<AgreementReply?> AskAsync(
        string voter, AgreementRequest request, CancellationToken cancellationToken) =>
        await acceptor.HandleAsync(request, cancellationToken);

    // A store that has ever had another node is excluded, because that node may still know this one by its name.
    private static bool IsSingle(StoreLayout layout) =>
        layout is { Voters: [var voter], FormerVoters: [] } && layout.Drives.All(drive => drive.Node == voter);

    private static void RefuseUsedNode(
        NodeDescription self, NodeDescription other, AgreedDocument held, AgreementReply reply)
    {
        AgreedDocument theirs = reply.State.Document;
        if (theirs.Deployment == held.Deployment && !IsSingle(LayoutFormation.Decode(theirs)))
        {
            throw new FormationException(
                $"The drives of {self.Name} are an outdated copy from before this store became a cluster, and "
                + $"{other.Name} has the current layout. Leave the other nodes as they are. Start this node with its "
                + "current drives, or with empty drives, which the cluster then rebuilds.");
        }

        if (other.Drives.Intersect(self.Drives).Any())
        {
            throw new FormationException(
                $"{self.Name} and {other.Name} have copies of the same drives, and only one copy of a store can become "
                + "part of a cluster. Keep the drives of the node that has the current data, and start the other node "
                + "with empty drives.");
        }

        if (reply.Vote != AcceptorVote.Blank)
        {
            throw new FormationException(
                $"The drives of {self.Name} hold a single-node store, but the drives of {other.Name} have been used for "
                + "a store too, and stores cannot be merged. Start all nodes with empty drives, except those of the "
                + "store that you want to keep. Nothing was changed.");
        }
    }

    private async ValueTask<bool> TryStepAsync(
        NodeDescription?[] known, Action<StoreLayout> refuseDifferences, CancellationToken cancellationToken)
    {
        if (await acceptor.GetStateAsync(cancellationToken) is not { Document: { Version: > 0 } held })
        {
            return true;
        }

        StoreLayout layout = LayoutFormation.Decode(held);
        if (!IsSingle(layout))
        {
            return true;
        }

        NodeDescription self = known[nodes.Self]!;
        int[] others = [.. Enumerable.Range(0, known.Length).Where(node => node != nodes.Self)];
        AgreementReply?[] replies = await Task.WhenAll(others.Select(
            node => nodes.AskAsync(node, AgreementRequest.Peek(default), cancellationToken).AsTask())); // (1)
        string[] silent =
        [
            .. others.Where((node, index) => known[node] is null || replies[index] is null)
                .Select(node => nodes.Names[node]),
        ];
        if (FindFormerName(layout, self) is null)
        {
            if (replies.Any(reply => reply?.State.Document.Version > 0))
            {
                return true;
            }

            bool hasWaited = silent.Length == 0 || environment.Time.GetElapsedTime(_started) > ConnectTimeout;
            return hasWaited && await TryChangeAsync(held, layout, self, cancellationToken);
        }

        foreach ((int node, AgreementReply? reply) in others.Zip(replies))
        {
            if (known[node] is { } other && reply is not null)
            {
                RefuseUsedNode(self, other, held, reply); // (2)
            }
        }

        refuseDifferences(layout);
        if (silent.Length > 0)
        {
            waiting($"{string.Join(", ", silent)} to turn this single-node store into a cluster, which requires all nodes");
            return false;
        }

        FormerName = layout.Voters[0];
        return await TryChangeAsync(held, layout, self, cancellationToken);
    }

    private async ValueTask<bool> TryChangeAsync(
        AgreedDocument held, StoreLayout layout, NodeDescription self, CancellationToken cancellationToken) // (3)
    {
        // A zone that the layout already has may be an administrator's choice.
        string present = layout.Drives[0].Zone;
        string zone = present.Length > 0 ? present : self.Zone;
        if (layout.HasNode(self.Name) && zone == present)
        {
            return true;
        }

        DocumentAgreement agreement = new(this, clock, environment.Time, environment.Entropy, held.Deployment);
        byte[] content = LayoutCodec.Encode(layout.WithSingleNode(self.Name, zone));
        AgreedDocument next = new(held.Deployment, held.Version + 1, content);
        return (await agreement.TryChangeAsync(next, cancellationToken)).Outcome == ChangeOutcome.Changed;
    }
}
