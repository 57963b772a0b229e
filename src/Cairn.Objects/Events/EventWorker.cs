using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Events;

/// <summary>Sends one target the events that the rules of buckets ask for, in the order of the log for each key.</summary>
/// <remarks>
/// Failure: a segment is confirmed only when the target has taken all its events, so each is sent at least once. An event that is not
/// taken fails the step, and the job tries again. An event that the target refuses for its content moves into the checkpoint, and is
/// tried again every minute. Rules are read for each attempt: removing a rule drops what waits for it.
/// </remarks>
internal sealed class EventWorker(StoreEngine engine, DocumentCatalog documents, ChangeLog log, BucketCatalog buckets, EventCatalog events)
{
    /// <summary>A target that refuses more than this probably refuses everything. Further events then wait in the log.</summary>
    private const int MaxQuarantined = 100;

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMinutes(1);

    /// <summary>Each confirmation changes a document that all nodes remember. A crash repeats what was sent since.</summary>
    private static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly TimeProvider _time = engine.Environment.Time;
    private readonly List<ObjectChange> _waiting = [];
    private Dictionary<BucketId, BucketDescription> _buckets = [];
    private DeliveryCheckpoint? _saved;
    private DeliveryCheckpoint _delivery = DeliveryCheckpoint.Of(null);
    private long _savedAt;
    private long? _retriedAt;

    // The segment of the waiting changes.
    private long _read;

    public async ValueTask<TimeSpan?> TakeStepAsync(ChangeFollower follower, CancellationToken stopping)
    {
        string target = follower.Name[EventCatalog.Prefix.Length..];
        string document = DeliveryCheckpoint.NameOf(target);
        _saved ??= _delivery = DeliveryCheckpoint.Of((await documents.ReadAsync(document, stopping)).OrNone().Demand());
        if (_waiting.Count == 0)
        {
            await ReadAsync(follower, stopping);
        }

        bool isEnd = _waiting.Count == 0;
        await RetryQuarantinedAsync(target, stopping);
        string? error = await SendSomeAsync(target, stopping);
        _delivery = _delivery with { Error = error, FailingSince = error is null ? null : _delivery.FailingSince ?? _time.GetUtcNow() };

        long done = _waiting.Count == 0 ? _read : _read - 1;
        bool isSaved = done <= follower.Position && _delivery == _saved;
        if (!isSaved && (error != _saved.Error || _time.GetElapsedTime(_savedAt) >= SavePeriod))
        {
            if (_delivery != _saved && (await documents.UpdateQuietlyAsync(document, _ => _delivery.Encode(), stopping)).IsOk)
            {
                _saved = _delivery;
            }

            // The log must keep a refused event until the checkpoint has it.
            if (done > follower.Position && ReferenceEquals(_delivery.Quarantined, _saved.Quarantined))
            {
                await log.ConfirmAsync(follower.Name, done, stopping);
            }

            _savedAt = _time.GetTimestamp();
        }

        return error is not null ? throw new IOException($"Events are waiting for {target}: {error}")
            : !isEnd ? TimeSpan.Zero
            : isSaved && _delivery.Quarantined is null ? null
            : Pause;
    }

    private async ValueTask ReadAsync(ChangeFollower follower, CancellationToken stopping)
    {
        ChangePage page = (await log.ReadAsync(follower.Name, Math.Max(_read, follower.Position), stopping)).Demand();
        await LearnBucketsAsync(page.Changes, stopping);
        _waiting.AddRange(page.Changes);
        _read = page.Position;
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
        if (_delivery.Quarantined is not { } events || (_retriedAt is { } last && _time.GetElapsedTime(last) < RetryPeriod))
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

        _retriedAt = _time.GetTimestamp();
        if (left.Count < events.Count)
        {
            _delivery = _delivery with { Quarantined = left.Count == 0 ? null : left };
        }
    }

    private async ValueTask<bool> TryQuarantineAsync(ObjectChange change, DeliveryFailure failure, CancellationToken stopping)
    {
        if (!failure.IsAboutContent
            || _delivery.Quarantined?.Count >= MaxQuarantined
            || await documents.AllowWiderSettingsAsync("a quarantined event", stopping) is not null)
        {
            return false;
        }

        var refused = QuarantinedEvent.Of(change) with { Problem = $"{_buckets[change.Bucket].Name}/{change.Key}: {failure.Reason}" };
        _delivery = _delivery with { Quarantined = [.. (_delivery.Quarantined ?? []).Union([refused])] };
        _retriedAt ??= _time.GetTimestamp();
        return true;
    }

    /// <returns>Why an event was not taken; null when all were.</returns>
    private async ValueTask<string?> SendSomeAsync(string target, CancellationToken stopping)
    {
        // While the target fails, one event is enough to find out whether it is back.
        ObjectChange[] batch =
            [.. _waiting.DistinctBy(change => (change.Bucket, change.Key)).Take(_delivery.Error is null ? EventCatalog.AtOnce : 1)];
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
