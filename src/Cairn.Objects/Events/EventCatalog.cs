using System.Collections.Concurrent;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;

namespace Cairn.Objects.Events;

/// <summary>Event notifications: each target follows the change log, which is its queue.</summary>
/// <remarks>Cost: none until a rule names a target or somebody listens. Concurrency: any caller. See: docs/use/events.md.</remarks>
public sealed class EventCatalog
{
    internal const string Prefix = ChangeLog.OwnPrefix + "events:";

    /// <summary>The events that one node has in flight for one receiver. With 50 ms for each, that is 300 a second.</summary>
    internal const int AtOnce = 16;

    private readonly StoreEngine _engine;
    private readonly DocumentCatalog _documents;
    private readonly ChangeLog _log;
    private readonly BucketCatalog _buckets;
    private readonly BucketSettingsCatalog _settings;
    private readonly ConcurrentDictionary<string, DeliveryQueue<ObjectChange, EventOutcome>> _queues = new(StringComparer.Ordinal);
    private IReadOnlyList<IEventTarget> _targets = [];
    private Func<BucketSettings, IReadOnlyList<EventRule>> _rulesOf = static _ => [];

    internal EventCatalog(
        StoreEngine engine, DocumentCatalog documents, ChangeLog log, BucketCatalog buckets, BucketSettingsCatalog settings) =>
        (_engine, _documents, _log, _buckets, _settings) = (engine, documents, log, buckets, settings);

    /// <summary>Lets this node take part in sending, until the store is closed. Called once.</summary>
    /// <param name="targets">Those that the operator has set.</param>
    /// <param name="rulesOf">Reads the rules of a bucket; called for every change.</param>
    public void Start(IReadOnlyList<IEventTarget> targets, Func<BucketSettings, IReadOnlyList<EventRule>> rulesOf)
    {
        (_targets, _rulesOf) = (targets, rulesOf);
        _log.Peers.Serve(EventTask.Topic, SendAsync);
        _log.Own.Add(Prefix, () => new EventWorker(_engine, _documents, _log, _buckets, this).TakeStepAsync);
    }

    /// <summary>Those of this node.</summary>
    public IReadOnlyList<IEventTarget> Targets => _targets;

    public IEventTarget? FindTarget(string name) => _targets.FirstOrDefault(target => target.Name == name);

    /// <summary>Keeps the log for a target from now on. Call this before a rule names it.</summary>
    /// <returns>Null: it is kept. Otherwise, in a sentence, what is in the way and what to do.</returns>
    public ValueTask<string?> EnsureQueueAsync(string target, CancellationToken cancellationToken) =>
        _log.EnsureOwnAsync(Prefix + target, cancellationToken);

    public EventListener CreateListener(BucketDescription bucket, EventRule rule) =>
        new(_engine.Quorum, new ChangeListener(_log, _engine.Environment.Time), bucket, rule);

    /// <summary>All targets for which the log is kept, whichever node sends to them.</summary>
    public async ValueTask<ObjectResult<DeliveryStatus[]>> ReadStatusAsync(CancellationToken cancellationToken)
    {
        ObjectResult<ChangeLogState> state = await _log.ReadStateAsync(cancellationToken);
        List<DeliveryStatus> all = [];
        foreach (ChangeFollower follower in state.Value?.Followers.Where(IsTarget) ?? [])
        {
            string target = follower.Name[Prefix.Length..];
            ObjectResult<Document?> saved = (await _documents.ReadAsync(DeliveryCheckpoint.NameOf(target), cancellationToken)).OrNone();
            ObjectResult<ChangePage> next = await _log.ReadAsync(follower.Name, follower.Position, cancellationToken);
            if (!saved.IsOk || !next.IsOk)
            {
                return ObjectError.ReadQuorumLost;
            }

            all.Add(new DeliveryStatus(
                target,
                DeliveryCheckpoint.Of(saved.Value),
                next.Value.Changes is [var oldest, ..] ? oldest.Time : null,
                follower.HasGap ? follower.Since : null));
        }

        return state.IsOk ? all.ToArray() : state.Error;
    }

    internal async ValueTask<EventRule[]> FindRulesAsync(BucketDescription bucket, string target, CancellationToken cancellationToken) =>
        [.. _rulesOf((await _settings.FindAsync(bucket, cancellationToken)).Demand()).Where(rule => rule.Target == target)];

    internal DeliveryQueue<ObjectChange, EventOutcome> GetQueue(string target) =>
        _queues.GetOrAdd(target, _ => new(_log, EventWorker.KeyOf));

    /// <summary>Sends an event from this node.</summary>
    internal async Task<EventOutcome> SendAsync(EventTask task, CancellationToken cancellationToken)
    {
        if (await ObjectEvent.FindAsync(_engine.Quorum, task.Bucket, task.Change.ToChange(), task.Rules, cancellationToken) is not { } told)
        {
            return EventOutcome.Unwanted;
        }

        return FindTarget(task.Target) is { } target
            ? new(true, await target.SendAsync(told, cancellationToken))
            : new(true, new("the sending node has no such target; configure it on all nodes, or remove the rules that use it"));
    }

    private static bool IsTarget(ChangeFollower follower) => follower.Name.StartsWith(Prefix, StringComparison.Ordinal);
}
