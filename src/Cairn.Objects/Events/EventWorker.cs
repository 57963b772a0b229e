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
{
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly TimeProvider _time = engine.Environment.Time;
    private readonly DeliveryPolicy _policy = new(log, engine.Environment.Time, RetryPeriod);
    private readonly List<ObjectChange> _waiting = [];
    private Dictionary<BucketId, BucketDescription> _buckets = [];
    private ChangeCursor? _cursor;
    private DeliveryCheckpoint? _saved;
    private DeliveryCheckpoint _delivery = DeliveryCheckpoint.Of(null);

    // The position of the page that the waiting changes came from.
    private long _read;

    public async ValueTask<TimeSpan?> TakeStepAsync(ChangeFollower follower, CancellationToken stopping)
    {
        string target = follower.Name[EventCatalog.Prefix.Length..];
        string document = DeliveryCheckpoint.NameOf(target);
        _saved ??= _delivery = DeliveryCheckpoint.Of((await documents.ReadAsync(document, stopping)).OrNone().Demand());
        ChangeCursor cursor = _cursor ??= new ChangeCursor(log, follower.Name, follower.Position);
        cursor.AdvanceTo(follower.Position);
        if (_waiting.Count == 0)
        {
            ChangePage page = (await cursor.ReadAsync(stopping)).Demand();
            await LearnBucketsAsync(page.Changes, stopping);
            _waiting.AddRange(page.Changes);
            _read = page.Position;
        }

        bool isEnd = _waiting.Count == 0;
        await _policy.RetryIfDueAsync(() => RetryQuarantinedAsync(target, stopping));
        string? error = await SendSomeAsync(target, stopping);
        _delivery = _delivery with { Error = error, FailingSince = error is null ? null : _delivery.FailingSince ?? _time.GetUtcNow() };
        if (_waiting.Count == 0)
        {
            cursor.AdvanceTo(_read);
        }

        bool isSaved = cursor.Position <= follower.Position && _delivery == _saved;
        if (!isSaved && (error != _saved.Error || _policy.IsSaveDue))
        {
            if (_delivery != _saved)
            {
                ObjectResult<bool> saved = await _policy.TrySaveAsync(
                    document, static stored => DeliveryCheckpoint.Of(stored).Encode(), _saved.Encode(), _delivery.Encode(), stopping);
                if (saved.IsOk && !saved.Value)
                {
                    _waiting.Clear();
                    (_saved, _cursor) = (null, null);
                    return Pause;
                }

                _saved = saved.IsOk ? _delivery : _saved;
            }

            // The log must keep a refused event until the checkpoint has it.
            if (cursor.Position > follower.Position && ReferenceEquals(_delivery.Quarantined, _saved.Quarantined))
            {
                await cursor.ConfirmAsync(stopping);
            }

            _policy.NoteSaved();
        }

        return error is not null ? throw new IOException($"Events are waiting for {target}: {error}")
            : !isEnd ? TimeSpan.Zero
            : isSaved && _delivery.Quarantined is null ? null
            : Pause;
    }

    private async ValueTask LearnBucketsAsync(IEnumerable<ObjectChange> changes, CancellationToken stopping)
    {
        if (changes.Any(change => !_buckets.ContainsKey(change.Bucket)))
        {
            _buckets = (await buckets.ListAllAsync(stopping)).Demand().ToDictionary(bucket => bucket.Id);
        }
    }

    private async ValueTask RetryQuarantinedAsync(string target, CancellationToken stopping)
    {
        if (_delivery.Quarantined is not { } events)
        {
            return;
        }

        await LearnBucketsAsync(events.Select(one => one.ToChange()), stopping);
        List<QuarantinedEvent> left = [.. events];
        foreach (QuarantinedEvent one in events)
        {
            DeliveryFailure? failure = (await SendAsync(target, one.ToChange(), stopping)).Failure;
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
            || _delivery.Quarantined?.Count >= DeliveryPolicy.MaxQuarantined
            || await documents.AllowWiderSettingsAsync("a quarantined event", stopping) is not null)
        {
            return false;
        }

        var refused = QuarantinedEvent.Of(change) with { Problem = $"{_buckets[change.Bucket].Name}/{change.Key}: {failure.Reason}" };
        _delivery = _delivery with { Quarantined = [.. (_delivery.Quarantined ?? []).Union([refused])] };
        return true;
    }

    /// <returns>The reason why an event could not be delivered, or null if all were delivered or quarantined.</returns>
    private async ValueTask<string?> SendSomeAsync(string target, CancellationToken stopping)
    {
        int size = DeliveryPolicy.ComputeBatchSize(EventCatalog.AtOnce, isFailing: _delivery.Error is not null);
        ObjectChange[] batch = [.. _waiting.DistinctBy(change => (change.Bucket, change.Key)).Take(size)];
        var outcomes = await Task.WhenAll(batch.Select(change => SendAsync(target, change, stopping)));
        string? error = null;
        foreach ((ObjectChange change, (bool isWanted, DeliveryFailure? failure)) in batch.Zip(outcomes))
        {
            if (failure is not null && !await TryQuarantineAsync(change, failure, stopping))
            {
                error ??= failure.Reason;
                continue;
            }

            _waiting.Remove(change);
            if (isWanted && failure is null)
            {
                _delivery = _delivery with { Sent = _delivery.Sent + 1, LastSent = _time.GetUtcNow() };
            }
        }

        return error;
    }

    private async Task<(bool IsWanted, DeliveryFailure? Failure)> SendAsync(string name, ObjectChange change, CancellationToken stopping)
    {
        ObjectEvent? told = _buckets.TryGetValue(change.Bucket, out BucketDescription? bucket)
            ? await ObjectEvent.FindAsync(engine.Quorum, bucket, change, await events.FindRulesAsync(bucket, name, stopping), stopping)
            : null;
        return told is null ? (false, null)
            : events.FindTarget(name) is { } target ? (true, await target.SendAsync(told, stopping))
            : (true, new("the sending node has no such target; configure it on all nodes, or remove the rules that use it"));
    }
}
