using Cairn.Client.S3;
using Cairn.Objects.Changes;
using Cairn.Objects.Listing;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;

namespace Cairn.Delivery.Replication;

/// <summary>Finds the keys that one target must receive, from the change log or, where the log does not reach, from listings.</summary>
/// <remarks>
/// Failure: a position advances only when all its keys are delivered or quarantined (<see cref="DeliveryPolicy"/>). A failure that is
/// not specific to one key fails the step, and the job retries. Two workers running at once may send a version twice.
/// Gaps: when the log drops segments, the follower's Since changes, and the worker lists the bucket to find what it missed.
/// </remarks>
internal sealed class ReplicationWorker(ObjectStore store, RemoteTargets targets, TimeProvider time)
{
    /// <summary>The number of keys sent at once. Each holds one part in memory.</summary>
    private const int AtOnce = 8;

    private const int ListedAtOnce = 200;

    /// <summary>Limits the versions of all quarantined keys together, so that the checkpoint stays small.</summary>
    private const int MostRefusedVersions = 5000;

    private const int MostArrived = 256;

    /// <summary>Longer than a change takes to reach the log (docs/design/change-log.md), even with clock skew.</summary>
    private static readonly TimeSpan LogDelay = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(30);

    /// <summary>The log does not announce rule changes, so an idle worker checks its cached rules at this interval.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly DeliveryPolicy _policy = new(store.Changes, time, RetryPeriod);
    private readonly Queue<KeyChange> _waiting = new();
    private (RemoteTarget Target, S3Client Client, ReplicaSender Sender)? _link;
    private ReplicationCheckpoint? _saved;
    private ReplicationCheckpoint _state = ReplicationCheckpoint.None;

    // Advances the cursor or a listing once all waiting keys are done.
    private Action? _advance;
    private ChangeCursor? _cursor;
    private DateTimeOffset _activeAt = time.GetUtcNow();
    private DateTimeOffset? _waitingSince;

    public async ValueTask<TimeSpan?> TakeStepAsync(ChangeFollower follower, CancellationToken stopping)
    {
        string id = follower.Name[TargetFollowers.Prefix.Length..];
        if (Array.Find((await RemoteTargets.FindAllAsync(store, stopping)).Demand(), one => one.Id == id) is not { } target)
        {
            // A follower is registered before its target is saved. If the target is still missing, that request was interrupted.
            if (time.GetUtcNow() - follower.Since > TimeSpan.FromHours(1))
            {
                await store.Changes.EndAsync(follower.Name, stopping);
            }

            return Pause;
        }

        string document = ReplicationCheckpoint.NameOf(id);
        _saved ??= _state = ReplicationCheckpoint.Of((await store.Documents.ReadAsync(document, stopping)).OrNone().Demand());
        ReplicationRule[] rules = await targets.FindRulesAsync(target, stopping);
        ChangeCursor cursor = _cursor ??= new ChangeCursor(store.Changes, follower.Name, follower.Position);
        cursor.AdvanceTo(follower.Position);
        bool isPlanned = Plan(target, rules, follower);
        bool isIdle = false;
        try
        {
            isIdle = _advance is null && !await FetchAsync(target, rules, cursor, stopping);
            targets.Progress[id] = new TargetProgress(target, _state, _waitingSince);
            await SendSomeAsync(target, rules, stopping);
            _state = _state with { Error = null };
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            _state = _state with { Error = ReplicaSender.Describe(failure) };
        }

        targets.Progress[id] = new TargetProgress(target, _state, _waitingSince);
        if (isPlanned || _state.Error != _saved.Error || _policy.IsSaveDue)
        {
            if (_state != _saved && !await TrySaveAsync(document, stopping))
            {
                _waiting.Clear();
                (_saved, _advance, _cursor) = (null, null, null);
                return Pause;
            }

            _saved = _state;
            _policy.NoteSaved();
            if (cursor.Position > follower.Position)
            {
                await cursor.ConfirmAsync(stopping);
            }
        }

        return _state.Error is not null ? throw new IOException($"Replication to {target.Address} is stalled: {_state.Error}")
            : isIdle ? Pause
            : TimeSpan.Zero;
    }

    /// <returns>False if another worker has saved the checkpoint in the meantime.</returns>
    private async ValueTask<bool> TrySaveAsync(string document, CancellationToken stopping) => (await _policy.TrySaveAsync(
        document, static stored => ReplicationCheckpoint.Of(stored).Encode(), _saved!.Encode(), _state.Encode(), stopping)).Demand();

    /// <summary>Updates the checkpoint and plans listings after a rule change, a loss in the log or a resync request.</summary>
    /// <returns>True if one of these has happened.</returns>
    private bool Plan(RemoteTarget target, ReplicationRule[] rules, ChangeFollower follower)
    {
        string digest = ReplicationDocument.DigestOf(rules);
        bool hasGap = _state.LogSince != default && _state.LogSince != follower.Since;
        bool isAsked = _state.Resyncs != target.Resyncs;
        if (digest == _state.Rules && _state.LogSince == follower.Since && !isAsked)
        {
            return false;
        }

        DateTimeOffset now = _activeAt = time.GetUtcNow();
        DateTimeOffset from = isAsked ? default : hasGap ? _state.CompleteUntil : now;
        bool lists = hasGap || isAsked || _state.ListedKey is not null || rules.Any(rule => rule.SendsExisting);
        _state = _state with
        {
            Rules = digest,
            RulesSince = digest == _state.Rules ? _state.RulesSince : now,
            LogSince = follower.Since,
            Resyncs = target.Resyncs,
            ListedKey = lists && rules.Length > 0 ? "" : null,
            ListedTargetKey =
                (hasGap || isAsked || _state.ListedTargetKey is not null) && rules.Any(rule => rule.SendsRemovals) ? "" : null,
            ListedFrom = _state.ListedKey is not null && _state.ListedFrom < from ? _state.ListedFrom : from,
            Refused = rules.Length > 0 ? _state.Refused : [],
        };
        _waiting.Clear();
        _advance = null;
        _cursor?.Wake();
        return true;
    }

    /// <summary>Finds the next keys to send.</summary>
    /// <returns>False if there is nothing to do.</returns>
    private async ValueTask<bool> FetchAsync(RemoteTarget target, ReplicationRule[] rules, ChangeCursor cursor, CancellationToken stop)
    {
        await _policy.RetryIfDueAsync(() => RetryAsync(target, rules, stop));
        if (_state.ListedKey is { } key)
        {
            await ListAsync(target, rules, key, stop);
            return true;
        }

        if (_state.ListedTargetKey is { } keyAtTarget)
        {
            await ListTargetAsync(await ConnectAsync(target, stop), rules, keyAtTarget, stop);
            return true;
        }

        if (cursor.IsIdle)
        {
            return false;
        }

        DateTimeOffset asked = time.GetUtcNow();
        ChangePage page = (await cursor.ReadAsync(stop)).Demand();
        if (page.HasGap)
        {
            // A later step gets the follower's new position together with its Since, and plans a listing if segments were lost.
            return false;
        }

        if (page.Position == cursor.Position)
        {
            // CompleteUntil stops moving once it has passed the last change, so that an idle target causes no writes.
            _waitingSince = null;
            _state = _state.CompleteUntil > _activeAt ? _state : _state with { CompleteUntil = asked - LogDelay };
            return false;
        }

        // A rule that covers this page may have been added since the step began. The next step plans for it and reads the page again.
        if (ReplicationDocument.DigestOf(await targets.FindRulesAsync(target, stop)) != _state.Rules)
        {
            return false;
        }

        ObjectChange[] own = [.. page.Changes.Where(one => one.Bucket.Value == target.BucketId && rules.Any(rule => rule.Covers(one.Key)))];
        (_waitingSince, _activeAt) = own is [var first, ..] ? (first.Time, asked) : ((DateTimeOffset?)null, _activeAt);
        Enqueue(
            own.Select(one => new KeyChange(one.Key, one.IsRemoval ? [] : [one.Version.ToString()], one.IsRemoval)),
            () => cursor.AdvanceTo(page.Position));
        return true;
    }

    private async ValueTask ListAsync(RemoteTarget target, ReplicationRule[] rules, string after, CancellationToken stopping)
    {
        // A key is sent with all its versions at once, since the oldest must go first.
        List<ObjectDescription> rows = [];
        VersionQuery query = new() { Bucket = target.Bucket, AfterKey = after, Limit = ListedAtOnce };
        VersionPage page;
        do
        {
            page = (await store.ListVersionsAsync(query, stopping)).Demand();
            rows.AddRange(page.Versions);
            query = query with { AfterKey = page.NextKey ?? "", AfterVersion = page.NextVersion };
        }
        while (page.NextKey is not null && (rows.Count == 0 || rows[0].Key == rows[^1].Key));

        IGrouping<string, ObjectDescription>[] keys = [.. rows.GroupBy(row => row.Key).SkipLast(page.NextKey is null ? 0 : 1)];
        IEnumerable<KeyChange> changes =
            from key in keys
            let covering = rules.Where(rule => rule.Covers(key.Key)).ToArray()
            let due = key.Where(row => row.Written >= _state.ListedFrom || covering.Any(rule => rule.SendsExisting)).ToArray()
            where covering.Length > 0 && due.Length > 0

            // The target cannot report the versions behind a delete marker, so every listing would send them again.
            let isHidden = key.First().IsDeleteMarker && covering.Any(rule => rule.SendsMarkers)
            select new KeyChange(key.Key, isHidden ? [] : [.. due.Select(row => row.Version.ToString())], HasRemoval: false);
        Enqueue(changes, () => _state = _state with { ListedKey = page.NextKey is null ? null : keys[^1].Key });
    }

    private async ValueTask ListTargetAsync(ReplicaSender sender, ReplicationRule[] rules, string after, CancellationToken stopping)
    {
        S3ObjectPage page = await sender.ListAsync(after, ListedAtOnce, stopping);
        List<KeyChange> gone = [];
        IEnumerable<string?> keys = page.Objects.SelectMany(held => rules.Select(rule => rule.FindKeyHere(held.Key)));
        foreach (string key in keys.OfType<string>().Distinct())
        {
            if (key.Length > 0 && await sender.FindAsync(key, null, stopping) is null)
            {
                gone.Add(new KeyChange(key, [], HasRemoval: true));
            }
        }

        string? next = page is { ContinuationToken: not null, Objects: [.., var last] } && last.Key != after ? last.Key : null;
        Enqueue(gone, () => _state = _state with { ListedTargetKey = next });
    }

    private void Enqueue(IEnumerable<KeyChange> changes, Action advance)
    {
        foreach (KeyChange change in changes.GroupBy(change => change.Key).Select(KeyChange.Merge))
        {
            _waiting.Enqueue(change);
        }

        _advance = advance;
    }

    private async ValueTask RetryAsync(RemoteTarget target, ReplicationRule[] rules, CancellationToken stopping)
    {
        foreach (KeyChange[] batch in _state.Refused.Chunk(AtOnce))
        {
            await SendAsync(target, rules, [.. batch.Select(change => change with { Versions = [] })], stopping);
        }
    }

    private async ValueTask SendSomeAsync(RemoteTarget target, ReplicationRule[] rules, CancellationToken stopping)
    {
        if (_waiting.Count > 0)
        {
            KeyChange[] batch = [.. _waiting.Take(DeliveryPolicy.ComputeBatchSize(AtOnce, isFailing: _state.Error is not null))];
            await SendAsync(target, rules, batch, stopping);
            Array.ForEach(batch, _ => _waiting.Dequeue());
        }

        if (_waiting.Count == 0)
        {
            _advance?.Invoke();
            _advance = null;
        }
    }

    /// <summary>Sends keys together with their quarantined versions. Throws unless each key is delivered or quarantined.</summary>
    private async ValueTask SendAsync(RemoteTarget target, ReplicationRule[] rules, KeyChange[] batch, CancellationToken stopping)
    {
        ReplicaSender sender = await ConnectAsync(target, stopping);
        ILookup<bool, KeyChange> before = _state.Refused.ToLookup(refused => batch.Any(change => change.Key == refused.Key));
        KeyChange?[] outcomes =
            await Task.WhenAll(before[true].Concat(batch).GroupBy(change => change.Key).Select(KeyChange.Merge).Select(TryAsync));
        KeyChange[] refused = [.. before[false], .. outcomes.OfType<KeyChange>()];
        (ulong Id, long? Bytes)[] arrived = [.. sender.Arrived];
        bool isFull = refused.Length > DeliveryPolicy.MaxQuarantined
            || refused.Sum(change => change.Versions.Length) > MostRefusedVersions;
        _state = _state with
        {
            Refused = isFull ? _state.Refused : refused,
            Arrived = [.. _state.Arrived.Union(arrived.Select(one => one.Id)).TakeLast(MostArrived)],
            SentVersions = _state.SentVersions + arrived.Count(one => one.Bytes is not null),
            SentBytes = _state.SentBytes + arrived.Sum(one => one.Bytes ?? 0),
            SentDeletes = _state.SentDeletes + sender.Deleted.Count,
        };
        sender.Arrived.Clear();
        sender.Deleted.Clear();
        if (isFull)
        {
            throw new IOException($"too many objects were rejected; the last error was: {refused[^1].Error}");
        }

        async Task<KeyChange?> TryAsync(KeyChange change)
        {
            try
            {
                await sender.SendAsync(rules, change, stopping);
                return null;
            }
            catch (Exception failure) when (ReplicaSender.IsAboutKey(failure))
            {
                return change with { Error = ReplicaSender.Describe(failure) };
            }
        }
    }

    private async ValueTask<ReplicaSender> ConnectAsync(RemoteTarget target, CancellationToken stopping)
    {
        if (_link?.Target != target)
        {
            S3Client client = await targets.ConnectAsync(target, stopping);
            _link?.Client.Dispose();
            _link = (target, client, new ReplicaSender(store, target, client, time));
        }

        return _link.Value.Sender;
    }
}
