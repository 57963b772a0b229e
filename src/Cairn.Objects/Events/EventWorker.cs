using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Events;

/// <summary>Sends a target the events that the buckets' rules ask for. The events of one key are sent in the order of the log.</summary>
/// <remarks>
/// Failure: a segment is confirmed only when all its events are delivered or quarantined (<see cref="DeliveryPolicy"/>), so each event
/// is sent at least once. Rules are read for each attempt, so removing a rule drops the events that wait for it.
/// Gaps: events that the log has dropped cannot be recovered. The worker goes on, and the target's status reports the loss.
/// </remarks>
internal sealed class EventWorker(StoreEngine engine, DocumentCatalog documents, ChangeLog log, BucketCatalog buckets, EventCatalog events)
    : IDeliverySender<ObjectChange, EventOutcome>
{
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly TimeProvider _time = engine.Environment.Time;
    private readonly DeliveryPolicy _policy = new(log, engine.Environment.Time, RetryPeriod);
    private readonly DeliveryDispatcher<EventTask, EventOutcome> _nodes = new(log.Peers, EventTask.Topic);
    private string _target = "";
    private Dictionary<BucketId, BucketDescription> _buckets = [];
    private ChangeCursor? _cursor;
    private DeliveryCheckpoint? _saved;
    private DeliveryCheckpoint _delivery = DeliveryCheckpoint.Of(null);

    // The log is delivered up to this position. The cursor is ahead of it by the pages in the queue.
    private long _delivered;

    public int MaxInFlight => _nodes.GetCapacity(EventCatalog.AtOnce);

    private DeliveryQueue<ObjectChange, EventOutcome> Queue => events.GetQueue(_target);

    public static string KeyOf(ObjectChange change) => $"{change.Bucket.Value}/{change.Key}";

    public async ValueTask<TimeSpan?> TakeStepAsync(ChangeFollower follower, CancellationToken stopping)
    {
        _target = follower.Name[EventCatalog.Prefix.Length..];
        string document = DeliveryCheckpoint.NameOf(_target);
        _saved ??= _delivery = DeliveryCheckpoint.Of((await documents.ReadAsync(document, stopping)).OrNone().Demand());

        // If another node has confirmed more than this one has delivered, the queue holds events that are outdated.
        if (_cursor is null || follower.Position > _delivered)
        {
            await Queue.ClearAsync(sender: null, _delivery.Error, stopping);
            (_cursor, _delivered) = (new ChangeCursor(log, follower.Name, follower.Position), follower.Position);
        }

        bool hasMore = await FetchAsync(_cursor, stopping);
        bool isEnd = !hasMore && Queue.IsEmpty;
        await _policy.RetryIfDueAsync(() => RetryQuarantinedAsync(stopping));
        await Queue.RunAsync(this, hasMore, stopping);
        string? error = Queue.Error;
        _delivery = _delivery with { Error = error, FailingSince = error is null ? null : _delivery.FailingSince ?? _time.GetUtcNow() };
        bool isSaved = _delivered <= follower.Position && _delivery == _saved;
        if (!isSaved && (error != _saved.Error || _policy.IsSaveDue))
        {
            if (_delivery != _saved)
            {
                ObjectResult<bool> saved = await _policy.TrySaveAsync(
                    document, static stored => DeliveryCheckpoint.Of(stored).Encode(), _saved.Encode(), _delivery.Encode(), stopping);
                if (saved.IsOk && !saved.Value)
                {
                    (_saved, _cursor) = (null, null);
                    return Pause;
                }

                _saved = saved.IsOk ? _delivery : _saved;
            }

            // The log must keep a refused event until the checkpoint has it.
            if (_delivered > follower.Position && ReferenceEquals(_delivery.Quarantined, _saved.Quarantined))
            {
                await log.ConfirmAsync(follower.Name, _delivered, stopping);
            }

            _policy.NoteSaved();
        }

        return error is not null ? throw new IOException($"Events are waiting for {_target}: {error}")
            : !isEnd ? TimeSpan.Zero
            : isSaved && _delivery.Quarantined is null ? null
            : Pause;
    }

    public async Task<EventOutcome> SendAsync(ObjectChange item, CancellationToken stopping)
    {
        if (item.IsAmendment || !_buckets.TryGetValue(item.Bucket, out BucketDescription? bucket))
        {
            return EventOutcome.Unwanted;
        }

        string target = _target;
        EventRule[] rules = Array.FindAll(
            await events.FindRulesAsync(bucket, target, stopping), rule => rule.Wants(item.Key, ObjectEvent.KindsOf(item)));
        if (rules.Length == 0)
        {
            return EventOutcome.Unwanted;
        }

        EventTask task = new(target, bucket.Name, QuarantinedEvent.Of(item), rules);
        return await _nodes.RunAsync(() => task, _ => events.SendAsync(task, stopping), stopping);
    }

    public async ValueTask<(bool IsDone, string? Error)> SettleAsync(ObjectChange item, EventOutcome outcome, CancellationToken stopping)
    {
        if (outcome.Failure is { } failure)
        {
            return await TryQuarantineAsync(item, failure, stopping) ? (true, null) : (false, failure.Reason);
        }

        if (outcome.IsWanted)
        {
            _delivery = _delivery with { Sent = _delivery.Sent + 1, LastSent = _time.GetUtcNow() };
        }

        return (true, null);
    }

    /// <returns>True if a page was added to the queue.</returns>
    private async ValueTask<bool> FetchAsync(ChangeCursor cursor, CancellationToken stopping)
    {
        if (Queue.IsFull || (cursor.IsIdle && !Queue.IsEmpty))
        {
            return false;
        }

        ChangePage page = (await cursor.ReadAsync(stopping)).Demand();
        long position = page.Position;
        if (position == cursor.Position)
        {
            return false;
        }

        await LearnBucketsAsync(page.Changes, stopping);
        Queue.Add(page.Changes, since: null, () => _delivered = position);
        cursor.AdvanceTo(position);
        return true;
    }

    private async ValueTask LearnBucketsAsync(IEnumerable<ObjectChange> changes, CancellationToken stopping)
    {
        if (changes.Any(change => !_buckets.ContainsKey(change.Bucket)))
        {
            _buckets = (await buckets.ListAllAsync(stopping)).Demand().ToDictionary(bucket => bucket.Id);
        }
    }

    private async ValueTask RetryQuarantinedAsync(CancellationToken stopping)
    {
        if (_delivery.Quarantined is not { } events)
        {
            return;
        }

        await LearnBucketsAsync(events.Select(one => one.ToChange()), stopping);
        List<QuarantinedEvent> left = [.. events];
        foreach (QuarantinedEvent one in events.Where(one => !Queue.IsInFlight(KeyOf(one.ToChange()))))
        {
            DeliveryFailure? failure = (await SendAsync(one.ToChange(), stopping)).Failure;
            if (failure is null)
            {
                left.Remove(one);
            }
            else if (!failure.IsAboutContent)
            {
                break;
            }
        }

        if (left.Count < events.Count)
        {
            _delivery = _delivery with { Quarantined = left.Count == 0 ? null : left };
        }
    }

    private async ValueTask<bool> TryQuarantineAsync(ObjectChange change, DeliveryFailure failure, CancellationToken stopping)
    {
        if (!failure.IsAboutContent
            || !_buckets.TryGetValue(change.Bucket, out BucketDescription? bucket)
            || _delivery.Quarantined?.Count >= DeliveryPolicy.MaxQuarantined
            || await documents.AllowWiderSettingsAsync("a quarantined event", stopping) is not null)
        {
            return false;
        }

        var refused = QuarantinedEvent.Of(change) with { Problem = $"{bucket.Name}/{change.Key}: {failure.Reason}" };
        _delivery = _delivery with { Quarantined = [.. (_delivery.Quarantined ?? []).Union([refused])] };
        return true;
    }
}
