using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Objects.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Events;

/// <summary>Sends one target the events that the rules of buckets ask for, in the order of the log for each key.</summary>
/// <remarks>
/// Failure: a segment is confirmed only when the target has taken all its events, so each is sent at least once. An event that is not
/// taken fails the step, and the job tries again. Rules are read for each attempt: removing a rule drops what waits for it.
/// </remarks>
internal sealed class EventWorker(StoreEngine engine, DocumentCatalog documents, ChangeLog log, BucketCatalog buckets, EventCatalog events)
{
    /// <summary>Each confirmation changes a document that all nodes remember. A crash repeats what was sent since.</summary>
    private static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly TimeProvider _time = engine.Environment.Time;
    private readonly List<ObjectChange> _waiting = [];
    private Dictionary<BucketId, BucketDescription> _buckets = [];
    private DeliveryCheckpoint? _saved;
    private DeliveryCheckpoint _delivery = DeliveryCheckpoint.Of(null);
    private long _savedAt;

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

            if (done > follower.Position)
            {
                await log.ConfirmAsync(follower.Name, done, stopping);
            }

            _savedAt = _time.GetTimestamp();
        }

        return error is not null ? throw new IOException($"Events wait for {target}: {error}")
            : !isEnd ? TimeSpan.Zero
            : isSaved ? null
            : Pause;
    }

    private async ValueTask ReadAsync(ChangeFollower follower, CancellationToken stopping)
    {
        ChangePage page = (await log.ReadAsync(follower.Name, Math.Max(_read, follower.Position), stopping)).Demand();
        if (page.Changes.Any(change => !_buckets.ContainsKey(change.Bucket)))
        {
            _buckets = (await buckets.ListAllAsync(stopping)).Demand().ToDictionary(bucket => bucket.Id);
        }

        _waiting.AddRange(page.Changes);
        _read = page.Position;
    }

    /// <returns>Why an event was not taken; null when all were.</returns>
    private async ValueTask<string?> SendSomeAsync(string target, CancellationToken stopping)
    {
        // While the target fails, one event is enough to find out whether it is back.
        ObjectChange[] batch =
            [.. _waiting.DistinctBy(change => (change.Bucket, change.Key)).Take(_delivery.Error is null ? EventCatalog.AtOnce : 1)];
        (bool IsWanted, string? Error)[] outcomes = await Task.WhenAll(batch.Select(change => SendAsync(target, change, stopping)));
        foreach ((ObjectChange change, (bool isWanted, _)) in batch.Zip(outcomes).Where(pair => pair.Second.Error is null))
        {
            _waiting.Remove(change);
            _delivery = isWanted ? _delivery with { Sent = _delivery.Sent + 1, LastSent = _time.GetUtcNow() } : _delivery;
        }

        return outcomes.Select(outcome => outcome.Error).FirstOrDefault(error => error is not null);
    }

    private async Task<(bool, string?)> SendAsync(string name, ObjectChange change, CancellationToken stopping)
    {
        ObjectEvent? told = _buckets.TryGetValue(change.Bucket, out BucketDescription? bucket)
            ? await ObjectEvent.FindAsync(engine.Quorum, bucket, change, await events.FindRulesAsync(bucket, name, stopping), stopping)
            : null;
        return told is null ? (false, null)
            : events.FindTarget(name) is { } target ? (true, await target.SendAsync(told, stopping))
            : (true, "the node that sends has no such target; set it on all nodes, or remove the rules that name it");
    }
}
