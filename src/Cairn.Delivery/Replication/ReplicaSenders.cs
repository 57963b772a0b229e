using System.Collections.Concurrent;
using Cairn.Client.S3;
using Cairn.Objects.Store;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Delivery.Replication;

/// <summary>Keeps this node's sender for each target, so that the node's own tasks and those of other nodes share its limits.</summary>
/// <remarks>Concurrency: any caller. A changed target gets a new sender, and the requests of the old sender fail.</remarks>
internal sealed class ReplicaSenders(ObjectStore store, RemoteTargets targets, TimeProvider time)
{
    private readonly AsyncLock _connecting = new();
    private readonly ConcurrentDictionary<string, Link> _links = new();
    private readonly ConcurrentDictionary<string, long> _sentVersions = new();

    /// <summary>The targets to which this node has connected, each with the number of versions that this node has sent.</summary>
    public IEnumerable<(RemoteTarget Target, long SentVersions)> GetShares() =>
        _links.Values.Select(link => (link.Target, _sentVersions.GetValueOrDefault(link.Target.Id)));

    /// <summary>Closes the senders of targets that have been removed.</summary>
    public void KeepOnly(IEnumerable<string> ids)
    {
        foreach (string id in _links.Keys.Except(ids))
        {
            Close(id);
            _sentVersions.TryRemove(id, out _);
        }
    }

    /// <summary>Runs a task of another node.</summary>
    public async Task<ReplicaOutcome> RunAsync(ReplicaTask task, CancellationToken cancellationToken)
    {
        ReplicationRule[] rules;
        try
        {
            rules = await targets.FindRulesAsync(task.Target, cancellationToken);
        }
        catch (Http.Errors.S3Exception failure)
        {
            throw new IOException("The replication rules cannot be read.", failure);
        }

        return ReplicationDocument.DigestOf(rules) == task.Rules
            ? await SendAsync(task, rules, earlier: null, cancellationToken)
            : throw new IOException("The replication rules have changed.");
    }

    /// <summary>Sends one key from this node. The outcome includes what an earlier attempt has sent.</summary>
    public async Task<ReplicaOutcome> SendAsync(
        ReplicaTask task, ReplicationRule[] rules, ReplicaOutcome? earlier, CancellationToken cancellationToken)
    {
        RemoteTarget target = task.Target;
        ReplicaOutcome outcome = earlier ?? new ReplicaOutcome();
        long before = outcome.SentVersions;
        try
        {
            ReplicaSender sender = await ConnectAsync(target, cancellationToken);
            await sender.SendAsync(rules, task.Change, task.History ?? SourceHistory.None, outcome, cancellationToken);
            outcome.Failure = null;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            outcome.Failure = new DeliveryFailure(ReplicaSender.Describe(failure), ReplicaSender.IsAboutKey(failure));
        }

        long sent = outcome.SentVersions - before;
        _sentVersions.AddOrUpdate(target.Id, sent, (_, count) => count + sent);
        return outcome;
    }

    public async ValueTask<ReplicaSender> ConnectAsync(RemoteTarget target, CancellationToken cancellationToken)
    {
        if (_links.TryGetValue(target.Id, out Link? link) && link.Target == target)
        {
            return link.Sender;
        }

        using AsyncLock.Holder holder = await _connecting.AcquireAsync(cancellationToken);
        if (!_links.TryGetValue(target.Id, out link) || link.Target != target)
        {
            S3Client client = await targets.ConnectAsync(target, cancellationToken);
            Close(target.Id);
            _links[target.Id] = link = new Link(target, client, new ReplicaSender(store, target, client, time));
        }

        return link.Sender;
    }

    private void Close(string id)
    {
        if (_links.TryRemove(id, out Link? link))
        {
            link.Client.Dispose();
        }
    }

    private sealed record Link(RemoteTarget Target, S3Client Client, ReplicaSender Sender);
}
