using System.Collections.Concurrent;
using Cairn.Cluster.Transport;
using Cairn.Drives.Bays;
using Cairn.Objects.Layout;
using Cairn.Objects.RestoredDrives;
using Cairn.Primitives.Remedies;

namespace Cairn.Objects.Formation;

/// <summary>Keeps the layouts of two copies of a store apart.</summary>
/// <remarks>
/// Purpose: ballots order layouts only within one history, so the layout of a rehearsal could replace the real one.
/// Rules: (1) a node treats a foreign node as silent. (2) A starting node to which half of the connected nodes with
/// a layout are foreign waits, and withholds its vote from all, because an older node may not recognize it. (3) A node
/// that is starting or has no marks also compares the other nodes with each other (<see cref="RivalSurvey"/>).
/// Concurrency: any caller.
/// See: docs/design/formation.md.
/// </remarks>
internal sealed class CloneCheck(LinkedNodes nodes, FormationService own)
{
    // For each node, the process that has passed the check.
    private readonly ConcurrentDictionary<int, NodeIdentity> _admitted = new();

    // For each node, the process that has failed its last check.
    private readonly ConcurrentDictionary<int, NodeIdentity> _foreign = new();

    // For each node, the process that had no layout at its last check.
    private readonly ConcurrentDictionary<int, NodeIdentity> _blank = new();

    private RivalSurvey Rivals => field ??= new RivalSurvey(nodes, own, node => ReadAsync(node, CancellationToken.None));

    /// <summary>Applies rules (1) and (3).</summary>
    /// <returns>Null if the histories cannot be compared now.</returns>
    public async ValueTask<bool?> IsForeignAsync(int node, CancellationToken cancellationToken)
    {
        if (nodes.PeerOf(node) is not { } peer)
        {
            return null;
        }

        if (peer.Versions.Newest < ProtocolRange.WithRecovery)
        {
            return false;
        }

        bool isAdmitted = _admitted.GetValueOrDefault(node) == peer;
        bool hasMarks = isAdmitted || own.Bays.Any(bay => bay.Drive?.Marks.Testify().Remembered is [_, ..]);
        if (hasMarks && !own.IsStarting)
        {
            Rivals.Clear();
            return isAdmitted ? false : await CompareAsync(node, peer, cancellationToken);
        }

        // All calls of one round join the same survey, so it begins before anything is awaited.
        Task<bool?> surveying = Rivals.IsOutvotedAsync(node);
        bool? isForeign = hasMarks && !isAdmitted ? await CompareAsync(node, peer, cancellationToken) : false;
        bool? isOutvoted = await surveying.WaitAsync(cancellationToken);
        if (isOutvoted == true)
        {
            _admitted.TryRemove(node, out _);
        }

        return isForeign == false ? isOutvoted : isForeign;
    }

    /// <summary>Applies rule (2).</summary>
    /// <inheritdoc cref="IFormationNodes.CheckCopyAsync"/>
    public async ValueTask<(string What, Remedy? Remedy)?> CheckStartAsync(
        int[] responding, CancellationToken cancellationToken)
    {
        await Task.WhenAll(responding.Select(node => IsForeignAsync(node, cancellationToken).AsTask()));
        string[] foreign = UpdateVote();
        if (!own.WithholdsVote)
        {
            return Rivals.FindTie() is [_, ..] tied ? (Describe(string.Join(" and ", tied)), null) : null;
        }

        string what = Describe($"this node and {string.Join(", ", foreign)}");
        if (!await HoldHearingAsync(responding, cancellationToken))
        {
            return (what, null);
        }

        Remedy accept = DriveReconciliation.CreateRemedy(nodes.Names[nodes.Self], own.Bays);
        what += " If this node is not a clone, and the others were restored from snapshots, accept its drives to "
            + $"keep their data. Its layout may then replace theirs. {accept.Describe()}";
        return (what, accept);
    }

    private static string Describe(string rivals) =>
        $"an operator, because {rivals} have run in different copies of this store, and their layouts differ. Stop the "
        + "machines of the copy, and start the original ones. If an original is gone, use empty drives instead, and keep "
        + "the old ones for 'cairn salvage'.";

    /// <summary>Applies rule (1). A process that has passed is not called again.</summary>
    private async ValueTask<bool?> CompareAsync(int node, NodeIdentity peer, CancellationToken cancellationToken)
    {
        if (await ReadAsync(node, cancellationToken) is not { } theirs)
        {
            return null;
        }

        bool isBlank = theirs.LayoutHash.Length == 0;
        if (isBlank)
        {
            _blank[node] = peer;
        }
        else
        {
            _blank.TryRemove(node, out _);
        }

        // The vote is read only if it matters, because it waits for this node's drives, which may hang.
        NodeHistory ours = NodeHistory.Of(vote: null, own.Bays);
        if (ours.HasForkedFrom(theirs) && (await own.ReadHistoryAsync(cancellationToken))?.IsForeignTo(theirs) != false)
        {
            _foreign[node] = peer;
            UpdateVote();
            return true;
        }

        _foreign.TryRemove(node, out _);
        if (!isBlank && ours.Testimonies.Count > 0 && theirs.Testimonies.Count > 0)
        {
            _admitted[node] = peer;
        }

        return nodes.PeerOf(node) == peer ? false : null;
    }

    /// <returns>The names of the connected nodes that are foreign.</returns>
    private string[] UpdateVote()
    {
        string[] foreign = [.. nodes.Names.Where((_, node) => HasFailed(node))];
        int others = Enumerable.Range(0, nodes.Count)
            .Count(node => nodes.PeerOf(node) is { } peer && _blank.GetValueOrDefault(node) != peer);
        own.WithholdsVote = 2 * foreign.Length > others;
        return foreign;

        bool HasFailed(int node) => nodes.PeerOf(node) is { } peer && _foreign.GetValueOrDefault(node) == peer;
    }

    /// <summary>Refuses the drives of this node that a majority disputes. It records no other finding.</summary>
    /// <returns>Whether they may be accepted, because no node proves that they are clones.</returns>
    private async Task<bool> HoldHearingAsync(int[] responding, CancellationToken cancellationToken)
    {
        if (await own.Acceptor.GetStateAsync(cancellationToken) is not { Document: { Version: > 0 } document })
        {
            return false;
        }

        StoreLayout layout = LayoutFormation.Decode(document);
        NodeHistory?[] histories = await Task.WhenAll(responding.Select(node => ReadAsync(node, cancellationToken)));
        Hearing hearing = new(layout.Drives, histories.SelectMany(history => history?.Testimonies ?? []));
        foreach (DriveBay bay in own.Bays)
        {
            if (hearing.FindCharge(bay.Id) is { IsRefused: true } charge)
            {
                bay.Drive?.Marks.TrySuspect(charge.Witness, charge.Proof, isRefused: true);
            }
        }

        string[] heard =
            [.. responding.Where((_, index) => histories[index] is not null).Select(node => nodes.Names[node])];
        return nodes.Names.Where(layout.HasNode).All(heard.Contains)
            && own.Bays.Any(bay => bay.Drive is { Marks.IsRefused: true })
            && !own.Bays.Any(bay => hearing.HasRival(bay.Id));
    }

    private async Task<NodeHistory?> ReadAsync(int node, CancellationToken cancellationToken)
    {
        if (node == nodes.Self)
        {
            return await own.ReadHistoryAsync(cancellationToken);
        }

        if (nodes.PeerOf(node) is not { Versions.Newest: >= ProtocolRange.WithRecovery })
        {
            return null;
        }

        try
        {
            using CallReply reply = await nodes.CallAsync(
                node, Frame.To(ServiceNumbers.Layout, FormationMessages.History), cancellationToken);
            return reply.IsOk ? NodeHistory.Decode(reply.Payload) : null;
        }
        catch (MessageFormatException)
        {
            return null;
        }
    }
}
