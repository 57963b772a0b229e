using Cairn.Cluster.Agreement;
using Cairn.Cluster.Topology;
using Cairn.Objects.Engine;
using Cairn.Objects.Layout;
using Cairn.Primitives;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Remedies;

namespace Cairn.Objects.Formation;

/// <summary>Brings a node that starts to the layout that all nodes agree on; at the very first start it is made.</summary>
/// <remarks>
/// Steps, repeated until they lead to the end: (1) find out who votes, and take part in the agreement if this node does;
/// (2) read the layout; (3) there is none: the first node, once it has heard from all, proposes one with everybody's
/// drives, and the others wait for it; (4) the layout has nothing of this node: it introduces itself, and waits for an
/// administrator; (5) drives of this node that took another one's place take it in the layout as well; (6) no step is left.
/// The only node of a store first takes the name with which it is started (<see cref="SingleNodeStart"/>).
/// Invariants: there is one first layout, and every later one follows from its predecessor; where somebody knows of a store,
/// or drives hold something of one, no first layout is made.
/// Failure: too few nodes or drives of its own, or the first node is missing: the node waits and says for whom. Any crash:
/// the next start goes on from what was agreed.
/// </remarks>
public sealed class LayoutFormation
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    // A first layout in its place would put another partition table over drives that are full of data.
    private const string Forgotten =
        "nodes that know the layout of this store (no connected node knows it; start those nodes with their original drives, "
        + "and start this node with their endpoints)";

    /// <summary>This many nodes finish competing consensus rounds so quickly that waiting for them would only delay the start.</summary>
    private const int MaxLateVoters = 8;

    /// <summary>This covers a reconnection and a failed attempt to vote, each of which takes up to about three seconds.</summary>
    private static readonly TimeSpan VoterTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A reachable node connects within this time.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    private readonly IFormationNodes _nodes;
    private readonly AgreementAcceptor _acceptor;
    private readonly HybridClock _clock;
    private readonly TimeProvider _time;
    private readonly IEntropy _entropy;
    private readonly SingleNodeStart _singleNode;
    private AgreementEntry? _entry;
    private DocumentAgreement? _agreement;
    private IReadOnlyList<string> _voters = [];
    private readonly Action<string> _waiting;
    private readonly Action<string, Remedy?> _advising;
    private readonly long _started;
    private long _version;
    private long? _allMetAt;
    private DeploymentId _deployment;
    private int _turn;

    private LayoutFormation(
        IFormationNodes nodes, AgreementAcceptor acceptor, StoreEnvironment environment, Action<string, Remedy?> waiting)
    {
        _nodes = nodes;
        _acceptor = acceptor;
        _time = environment.Time;
        _entropy = environment.Entropy;
        _clock = new HybridClock(_time, _entropy);
        _advising = waiting;
        _waiting = what => waiting(what, null);
        _started = _time.GetTimestamp();
        _singleNode = new SingleNodeStart(nodes, acceptor, _clock, environment, _waiting);
    }

    /// <summary>Wished for the first layout; null: by its width.</summary>
    private (int? Standard, int? Reduced) Parity { get; init; }

    /// <param name="nodes">All nodes.</param>
    /// <param name="acceptor">Of this node.</param>
    /// <param name="parity">Wished for STANDARD and REDUCED_REDUNDANCY; null: by the width.</param>
    /// <param name="environment">Time and chance of this node.</param>
    /// <param name="waiting">Repeatedly receives the text after "waiting for ", and the remedy that it names.</param>
    /// <param name="cancellationToken">Gives up; what was agreed stays.</param>
    /// <exception cref="FormationException">The nodes contradict each other.</exception>
    /// <exception cref="IOException">This node's drives failed.</exception>
    public static async Task<FormedLayout> RunAsync(
        IFormationNodes nodes,
        AgreementAcceptor acceptor,
        (int? Standard, int? Reduced) parity,
        StoreEnvironment environment,
        Action<string, Remedy?> waiting,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        ArgumentNullException.ThrowIfNull(acceptor);
        ArgumentNullException.ThrowIfNull(environment);
        TimeProvider time = environment.Time;
        LayoutFormation formation = new(nodes, acceptor, environment, waiting) { Parity = parity };
        while (true)
        {
            if (await formation.TryStepWithDrivesAsync(cancellationToken) is { } layout)
            {
                VoterEntry entry = new(nodes.Names[nodes.Self], formation._entry!, layout);
                LayoutWatch watch = new(formation._agreement!, acceptor, formation._version, entry, time);
                await watch.StoreAsync(cancellationToken);
                AgreedLayout register = new(formation._agreement!, nodes);
                return new FormedLayout(formation._deployment, layout, watch, register)
                {
                    IsNewStore = layout.IsNew && nodes.Self == 0,
                    FormerName = formation._singleNode.FormerName,
                };
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    // Drives arrive late when a machine starts: their bays take them in.
    private async ValueTask<StoreLayout?> TryStepWithDrivesAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await TryStepAsync(cancellationToken);
        }
        catch (MissingDrivesException missing)
        {
            _waiting(missing.AreLeftOut ? throw new FormationException(missing.Message) : missing.Message);
            return null;
        }
    }

    private async ValueTask<StoreLayout?> TryStepAsync(CancellationToken cancellationToken)
    {
        NodeDescription?[] known = await DescribeAllAsync(cancellationToken);
        int[] responding = [.. Enumerable.Range(0, known.Length).Where(node => known[node] is not null)];
        if (await _nodes.CheckCopyAsync(responding, cancellationToken) is { } obstacle)
        {
            _advising(obstacle.What, obstacle.Remedy);
            return null;
        }

        if (!await _singleNode.TryCompleteAsync(known, held => RefuseDifferences(known, held), cancellationToken))
        {
            return null;
        }

        IReadOnlyList<string> voters = await FindVotersAsync(cancellationToken); // (1)
        if (voters.Count == 0)
        {
            RefuseDifferences(known, layout: null);
        }

        // A read before the links are up turns into a consensus round, and many such rounds keep aborting each other.
        if (voters.Count > MaxLateVoters && 2 * responding.Length <= voters.Count
            && _time.GetElapsedTime(_started) < ConnectTimeout)
        {
            return null;
        }

        NodeDescription self = known[_nodes.Self]!;
        await MeetAsync(voters.Count > 0 ? voters : _nodes.Names, self, cancellationToken);
        bool isFormed = voters.Count > 0 || await _acceptor.HasServedAsync(cancellationToken);

        // Rounds without a majority cannot succeed, but their ballots would keep aborting a re-formation.
        if (_turn > 0 && voters.Count > 0 && await _agreement!.PeekVersionAsync(cancellationToken) is null)
        {
            _ = await TryCatchUpAsync(self, cancellationToken);
            _turn++;
            return WaitForMajority(known);
        }

        if (_voters.Contains(_nodes.Names[_nodes.Self]) && !await _entry!.TryEnterAsync(isFormed, cancellationToken))
        {
            _turn++;
            return isFormed && voters.Count == 0
                ? WaitForLayout(known)
                : Wait(known, "to learn the agreed layout");
        }

        if (!await TryCatchUpAsync(self, cancellationToken))
        {
            return null;
        }

        if (await _agreement!.ReadAsync(cancellationToken) is not { } agreed) // (2)
        {
            _turn++;
            return Wait(known, "to reach a majority");
        }

        if (agreed.Version == 0)
        {
            return await TryBeginAsync(known, cancellationToken); // (3)
        }

        return await TryJoinAsync(agreed, known, cancellationToken);
    }

    private async ValueTask<StoreLayout?> TryJoinAsync(
        AgreedDocument agreed, NodeDescription?[] known, CancellationToken cancellationToken)
    {
        // The only voter needs nobody to start, but only the other nodes know whether its drives were retired.
        NodeDescription self = known[_nodes.Self]!;
        if (_voters.SequenceEqual([self.Name]) && known.Any(node => node is null)
            && _time.GetElapsedTime(_started) < ConnectTimeout)
        {
            return null;
        }

        // The links may have connected during this step. The node must not join without having compared its arguments.
        if (2 * known.Count(node => node is not null) <= _voters.Count)
        {
            known = await DescribeAllAsync(cancellationToken);
        }

        StoreLayout layout = Decode(agreed);
        RefuseOtherName(layout, self);
        RefuseDifferences(known, layout);
        if (!layout.HasNode(self.Name))
        {
            await IntroduceAsync(cancellationToken); // (4)
            return null;
        }

        StoreLayout taken = TakePlaces(layout, self.Name, self.Drives);
        _version = agreed.Version;
        _deployment = agreed.Deployment;
        if (taken.Epoch == layout.Epoch)
        {
            return layout; // (6)
        }

        LayoutInvariants.CheckSuccessor(layout, taken);
        AgreedDocument next = new(agreed.Deployment, agreed.Version + 1, LayoutCodec.Encode(taken)); // (5)
        ChangeResult result = await _agreement!.TryChangeAsync(next, cancellationToken);
        _version = next.Version;
        return result.Outcome == ChangeOutcome.Changed ? taken : null;
    }

    /// <summary>Accepts the newest layout that any reachable node has accepted, as if that request had arrived late.</summary>
    /// <remarks>
    /// A node that was restored from a snapshot has lost its later votes. Together with a node that missed the same change, it would
    /// form a majority for the old layout, although a node that knows the new one is reachable.
    /// </remarks>
    /// <returns>False if this node's own vote was damaged and has been corrected, so that the step must begin again.</returns>
    private async ValueTask<bool> TryCatchUpAsync(NodeDescription self, CancellationToken cancellationToken)
    {
        if (await _acceptor.GetStateAsync(cancellationToken) is not { Document: { Version: > 0 } own } held)
        {
            return true;
        }

        // The request names no deployment, because the damage may be there.
        AgreementReply?[] replies = await Task.WhenAll(Enumerable.Range(0, _nodes.Count).Select(
            node => _nodes.AskAsync(node, AgreementRequest.Peek(default), cancellationToken).AsTask()));
        AcceptorState[] votes = [.. replies.Select((reply, node) => node == _nodes.Self ? held : reply?.State).OfType<AcceptorState>()];
        if (VoteComparison.FindCorrection(held, votes) is { } intact)
        {
            await _acceptor.CorrectAsync(intact, cancellationToken);
            _agreement = null;
            return false;
        }

        AcceptorState? newest = VoteComparison.FindNewest([.. votes.Where(vote => vote.Document.Deployment == own.Deployment)]);
        if (newest is not null && newest.Document.Version > own.Version)
        {
            await _nodes.AskAsync(_nodes.Self, new AgreementRequest(own.Deployment, newest.Accepted, newest.Document), cancellationToken);
        }

        // A node with retired drives may never find a majority that confirms this, because its vote does not count.
        RefuseRetired(Decode(newest is { Document.Version: > 0 } ? newest.Document : own), self.Name, self.Drives);
        return true;
    }

    private static void RefuseRetired(StoreLayout layout, string node, IReadOnlyList<DriveId> present)
    {
        if (present.Where(layout.IsRetired).ToArray() is [DriveId retired, ..])
        {
            throw new FormationException(
                $"Drive {retired} on {node} was retired when the cluster was re-formed, and can never rejoin. "
                + "Start this node with its replacement drives. The data on the retired drive is not erased, and "
                + "'cairn salvage' can read it.");
        }
    }

    /// <remarks>
    /// A node that begins to vote after the first layout needs a consensus round of its own, and dozens of such rounds keep aborting
    /// each other. The wait is limited, because a node that cannot reach all others has no other way to begin.
    /// </remarks>
    private async ValueTask<bool> IsWaitingForVotersAsync(CancellationToken cancellationToken)
    {
        _allMetAt ??= _time.GetTimestamp();
        if (_nodes.Names.Count <= MaxLateVoters || _time.GetElapsedTime(_allMetAt.Value) > VoterTimeout)
        {
            return false;
        }

        AgreementReply?[] replies = await Task.WhenAll(Enumerable.Range(0, _nodes.Names.Count).Select(
            node => _nodes.AskAsync(node, AgreementRequest.Peek(default), cancellationToken).AsTask()));
        return replies.Any(reply => reply is null or { Vote: AcceptorVote.Blank });
    }

    private async ValueTask<StoreLayout?> TryBeginAsync(NodeDescription?[] known, CancellationToken cancellationToken)
    {
        if (_nodes.Self != 0)
        {
            return Wait(known, "to form the store", _nodes.Names[0]);
        }

        if (known.Any(node => node is null))
        {
            return Wait(known, "to form the store, which requires all nodes");
        }

        if (await IsWaitingForVotersAsync(cancellationToken))
        {
            _waiting("the other nodes to become ready to vote");
            return null;
        }

        StoreLayout layout;
        try
        {
            layout = LayoutPlanner.PlanFirst(
                [.. known.SelectMany(node => node!.Drives.Select(drive => new LayoutDrive(drive, node.Name, node.Zone)))],
                Parity.Standard,
                Parity.Reduced,
                isNew: true);
        }
        catch (ArgumentException unfit)
        {
            throw new FormationException(unfit.Message);
        }

        AgreedDocument first = new(DeploymentId.New(_entropy), 1, LayoutCodec.Encode(layout));

        // If another node came first, the next round reads its layout. A single node needs no pause before that round.
        ChangeResult result = await _agreement!.TryChangeAsync(first, cancellationToken);
        return result.Outcome == ChangeOutcome.Changed && _nodes.Count == 1 ? await TryStepAsync(cancellationToken) : null;
    }

    private async ValueTask<NodeDescription?[]> DescribeAllAsync(CancellationToken cancellationToken) =>
        await Task.WhenAll(Enumerable.Range(0, _nodes.Count).Select(
            node => _nodes.DescribeAsync(node, cancellationToken).AsTask()));

    // What this node has accepted tells it; one that is new, or was emptied, asks the others. Who was away for long may know
    // of voters that are gone: then what others say is tried in turn.
    private async ValueTask<IReadOnlyList<string>> FindVotersAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<string> own = await _nodes.GetVotersAsync(_nodes.Self, cancellationToken);
        if (own.Count > 0 && _turn == 0)
        {
            return own;
        }

        IReadOnlyList<string>[] told = await Task.WhenAll(Enumerable.Range(0, _nodes.Names.Count).Select(
            node => _nodes.GetVotersAsync(node, cancellationToken).AsTask()));
        IReadOnlyList<string>[] different =
            [.. told.Prepend(own).Where(voters => voters.Count > 0).DistinctBy(voters => string.Join(' ', voters))];
        return different.Length == 0 ? [] : different[_turn % different.Length];
    }

    private async ValueTask MeetAsync(
        IReadOnlyList<string> voters, NodeDescription self, CancellationToken cancellationToken)
    {
        if (_agreement is not null && _voters.SequenceEqual(voters, StringComparer.Ordinal))
        {
            return;
        }

        AcceptorState? held = await _acceptor.GetStateAsync(cancellationToken);
        _voters = [.. voters];
        VotingPeers peers = new(_nodes, _voters);
        if (held is { Document: { Version: > 0 } accepted })
        {
            StoreLayout layout = Decode(accepted);
            RefuseOtherName(layout, self);
            peers.NoteRetired(layout);
        }

        _agreement = new DocumentAgreement(peers, _clock, _time, _entropy, held?.Document.Deployment ?? default);
        _entry = new AgreementEntry(_acceptor, peers, _nodes.Names[_nodes.Self], _clock, _time, _entropy);
    }

    private async ValueTask IntroduceAsync(CancellationToken cancellationToken)
    {
        await DriveProposal.TellAsync(_nodes, cancellationToken);
        _waiting("an administrator to add this node to the store, which was formed without it: see cairn admin layout plan");
    }

    // A store that is formed knows its nodes by its layout. More endpoints than others were given propose something, and
    // those of nodes that have left are history.
    private static bool IsOfStore(StoreLayout layout, string endpoint) =>
        Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? address)
        && layout.HasNode(Endpoint.FormatAddress(address.Host.Trim('[', ']'), address.Port));

    // Nobody answers to its former name any more, so it would wait for that node for ever, or for an administrator who has
    // nothing to take in.
    private static void RefuseOtherName(StoreLayout layout, NodeDescription self)
    {
        LayoutDrive? own = layout.Drives.FirstOrDefault(
            drive => drive.Duty != LayoutDuty.Left && self.Drives.Contains(drive.Id));
        if (own is not null && !layout.HasNode(self.Name))
        {
            throw new FormationException(
                $"These drives belong to node {own.Node} of the store, but this node is {self.Name}. Start it under the "
                + "original name (--node, or the same endpoints as before). If the hosts have new addresses, keep the "
                + "original endpoints and add --moved-hosts OLD=NEW,... on all nodes.");
        }
    }

    /// <param name="known">The descriptions of all nodes, with null for those that did not respond.</param>
    /// <param name="layout">The layout of the store, or null if none is known.</param>
    private void RefuseDifferences(NodeDescription?[] known, StoreLayout? layout)
    {
        NodeDescription self = known[_nodes.Self]!;
        foreach (NodeDescription other in known.OfType<NodeDescription>())
        {
            ClusterArguments own = self.Arguments;
            ClusterArguments others = other.Arguments;
            if (layout is not null && own.AreNested(others, endpoint => !IsOfStore(layout, endpoint)))
            {
                own = own.WithEndpointsOf(others);
            }

            // The parity settings describe the first code, and are removed from one node after another.
            if (layout is { Progress.CodeEpoch: > 0 })
            {
                own = own.WithoutSettings(StorageClassWish.NamePrefix);
                others = others.WithoutSettings(StorageClassWish.NamePrefix);
            }

            IReadOnlyList<string> differences = own.FindDifferences(others, self.Name, other.Name);
            if (differences.Count > 0)
            {
                throw new FormationException(
                    $"{other.Name} was started with different arguments. {string.Join(" ", differences)} "
                    + "Start all nodes with the same arguments.");
            }
        }
    }

    /// <summary>Gives the places of a node's drives that are gone to its drives that are new.</summary>
    internal static StoreLayout TakePlaces(StoreLayout layout, string node, IReadOnlyList<DriveId> present)
    {
        // Several replaced at once may be paired in any way: what the lost ones held is rebuilt from the others anyhow.
        LayoutDrive[] own = [.. layout.Drives.Where(drive => drive.Node == node && drive.Duty != LayoutDuty.Left)];
        LayoutDrive[] gone = [.. own.Where(drive => !present.Contains(drive.Id))];
        DriveId[] fresh = [.. present.Where(id => !layout.HasHad(id))];
        RefuseRetired(layout, node, present);
        RefuseStrangers(layout, node, present);
        if (fresh.Length < gone.Length)
        {
            throw new FormationException(
                $"The store was formed with {own.Length} drives on {node}, but this "
                + $"node has {present.Count}. Start it with the drives it was formed with.");
        }

        // Those that are left over are nobody's successors: an administrator may take them in (DriveProposal).
        foreach ((LayoutDrive former, DriveId id) in gone.Zip(fresh))
        {
            layout = layout.ReplaceDrive(former.Id, former with { Id = id });
        }

        return layout;
    }

    // Not only that the place is another one's: it would vote with what it held at another time, or for another place.
    private static void RefuseStrangers(StoreLayout layout, string node, IReadOnlyList<DriveId> present)
    {
        foreach (DriveId id in present)
        {
            if (layout.Former.Any(former => former.Id == id))
            {
                throw new FormationException(
                    $"Drive {id} on {node} was replaced by another drive and no longer belongs to the store. "
                    + "Put the replacement drive back, or empty this one to use it as a new drive.");
            }

            if (layout.Drives.FirstOrDefault(drive => drive.Id == id) is { } known && known.Node != node)
            {
                throw new FormationException($"Drive {id} on {node} belongs to {known.Node}. Move it back to that node.");
            }
        }
    }

    private StoreLayout? WaitForMajority(NodeDescription?[] known)
    {
        Remedy remedy = ClusterReform.RemedyFor(_nodes.Names[_nodes.Self]);
        string why = "to reach a majority. If nodes have lost their drives for good, start them with empty drives "
            + $"and re-form the cluster. {remedy.Describe()}";
        return Wait(known, why, "nodes that still have their drives", remedy);
    }

    private StoreLayout? WaitForLayout(NodeDescription?[] known)
    {
        Remedy remedy = ClusterReform.RemedyFor(_nodes.Names[_nodes.Self]);
        string why = "to learn the agreed layout. If their drives are lost for good, find out what can be recovered. "
            + remedy.Describe();
        return Wait(known, why, Forgotten, remedy);
    }

    // While nobody is missing, it is on those who are there.
    private StoreLayout? Wait(
        NodeDescription?[] known, string why, string onWhom = "the other nodes", Remedy? remedy = null)
    {
        string[] missing = [.. _nodes.Names.Take(known.Length).Where((_, node) => known[node] is null)];
        _advising($"{(missing.Length == 0 ? onWhom : string.Join(", ", missing))} {why}", remedy);
        return null;
    }

    internal static StoreLayout Decode(AgreedDocument agreed)
    {
        try
        {
            return LayoutCodec.Decode(agreed.Content);
        }
        catch (InvalidDataException damage)
        {
            throw new FormationException(damage.Message);
        }
    }
}
