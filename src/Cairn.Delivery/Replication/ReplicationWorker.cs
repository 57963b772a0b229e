using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Objects.Listing;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;

namespace Cairn.Delivery.Replication;

/// <summary>Finds the keys that one target must receive, from the change log or, where the log does not reach, from listings.</summary>
/// <remarks>
/// Failure: a position advances only when all its keys are delivered or quarantined (<see cref="DeliveryPolicy"/>). A failure that is
/// not specific to one key fails the step, and the job retries. Two workers running at once may send a version twice.
/// Gaps: when the log drops segments, the follower's Since changes, and the worker lists the bucket to find what it missed.
/// </remarks>
internal sealed class ReplicationWorker(ObjectStore store, RemoteTargets targets, ReplicaSenders senders, TimeProvider time)
    : IDeliverySender<KeyChange, ReplicaOutcome>
{
    /// <summary>Limits the versions of all quarantined keys together, so that the checkpoint stays small.</summary>
    private const int MostRefusedVersions = 5000;

    private const int MostArrived = 256;

    /// <summary>Longer than a change takes to reach the log (docs/design/change-log.md), even with clock skew.</summary>
    internal static readonly TimeSpan LogDelay = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(30);

    /// <summary>The log does not announce rule changes, so an idle worker checks its cached rules at this interval.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly DeliveryPolicy _policy = new(store.Changes, time, RetryPeriod);
    private readonly DeliveryDispatcher<ReplicaTask, ReplicaOutcome> _nodes = new(store.Changes.Peers, ReplicaTask.Topic);
    private ReplicationCheckpoint? _saved;
    private ReplicationCheckpoint _state = ReplicationCheckpoint.None;
    private DateTimeOffset _activeAt = time.GetUtcNow();

    // The first step sets these four.
    private DeliveryQueue<KeyChange, ReplicaOutcome> _queue = null!;
    private RemoteTarget _target = null!;
    private ReplicationRule[] _rules = [];
    private DateTimeOffset _bucketCreated;

    // The log is delivered up to this position. The checkpoint has the same for the listings.
    private long _delivered;

    // Reading continues here, ahead of the delivered positions by the pages in the queue. Without a cursor, reading must start over.
    private ChangeCursor? _cursor;
    private string? _listAfter;
    private string? _listTargetAfter;
    private string? _checkAfter;
    private bool _isTurnOfCheck;

    public int MaxInFlight => IsShared ? _nodes.GetCapacity(KeysPerNode) : KeysPerNode;

    private int KeysPerNode => store.Sizing.ScaleWorkers(ReplicaSender.MaxKeys);

    /// <summary>A target with a bandwidth limit is served by this node alone, so that one sender sees all its bytes.</summary>
    private bool IsShared => _target.BytesPerSecond == 0;

    public async ValueTask<TimeSpan?> TakeStepAsync(ChangeFollower follower, CancellationToken stopping)
    {
        string id = follower.Name[TargetFollowers.Prefix.Length..];
        if (Array.Find((await RemoteTargets.FindAllAsync(store, stopping)).Demand(), one => one.Id == id) is not { } target)
        {
            // A follower is registered before its target is saved. If the target is still missing, that request was interrupted.
            if (time.GetExpiryTime() - follower.Since > TimeSpan.FromHours(1))
            {
                await store.Changes.EndAsync(follower.Name, stopping);
            }

            return Pause;
        }

        string document = ReplicationCheckpoint.NameOf(id);
        if (_saved is null)
        {
            await LoadAsync(target, stopping);
            (_cursor, _delivered) = (null, follower.Position);
        }

        ReplicationRule[] rules = _rules = await targets.FindRulesAsync(target, stopping);
        DropFutureTimes();
        bool isPlanned = Plan(target, rules, follower);
        if (_cursor is null || target != _target || follower.Position > _delivered)
        {
            _cursor = await RewindAsync(target, follower, stopping);
        }

        bool isIdle = false;
        try
        {
            await _policy.RetryIfDueAsync(() => RetryAsync(stopping));
            bool hasMore = !_queue.IsFull && await FetchAsync(target, rules, _cursor, stopping);
            isIdle = !hasMore && _queue.IsEmpty;
            targets.Progress[id] = new TargetProgress(target, _state, _queue.WaitingSince);
            await _queue.RunAsync(this, hasMore, stopping);
            _state = _state with { Error = _queue.Error };
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            _state = _state with { Error = ReplicaSender.Describe(failure) };
        }

        targets.Progress[id] = new TargetProgress(target, _state, _queue.WaitingSince);
        if (isPlanned || _state.Error != _saved!.Error || _policy.IsSaveDue)
        {
            if (_state != _saved && !await TrySaveAsync(document, stopping))
            {
                _saved = null;
                return Pause;
            }

            _saved = _state;
            _policy.NoteSaved();
            if (_delivered > follower.Position)
            {
                await store.Changes.ConfirmAsync(follower.Name, _delivered, stopping);
            }
        }

        return _state.Error is not null ? throw new IOException($"Replication to {target.Address} is stalled: {_state.Error}")
            : isIdle ? Pause
            : TimeSpan.Zero;
    }

    public Task<ReplicaOutcome> SendAsync(KeyChange item, CancellationToken stopping)
    {
        // A node of release 0.4.0 would take a check for a change, and would overwrite a newer copy.
        bool isCheck = item.Purpose == KeyPurpose.Check;
        ReplicationRule[] rules = _rules;
        SourceHistory history = new(_state.Lost, _bucketCreated, _state.RulesSince);
        ReplicaTask task = new(_target, _state.Rules, isCheck ? item : AddQuarantined(item), history);
        return IsShared && !isCheck && !_state.IsHolding ? _nodes.RunAsync(() => task, SendHereAsync, stopping) : SendHereAsync(null);

        Task<ReplicaOutcome> SendHereAsync(ReplicaOutcome? earlier) => senders.SendAsync(task, rules, earlier, stopping);
    }

    public ValueTask<(bool IsDone, string? Error)> SettleAsync(KeyChange item, ReplicaOutcome outcome, CancellationToken stopping) =>
        ValueTask.FromResult(Settle(item, outcome));

    private async ValueTask LoadAsync(RemoteTarget target, CancellationToken stopping)
    {
        _queue = targets.GetQueue(target.Id);
        await _queue.ClearAsync(sender: null, error: null, stopping);
        Document? stored = (await store.Documents.ReadAsync(ReplicationCheckpoint.NameOf(target.Id), stopping)).OrNone().Demand();
        ObjectResult<BucketDescription> bucket = await store.GetBucketAsync(target.Bucket, stopping);
        _bucketCreated = bucket.Error == ObjectError.NoSuchBucket ? default : bucket.Demand().Created;
        ReplicationCheckpoint saved = ReplicationCheckpoint.Of(stored);
        LostPeriod[] restores = saved.KnownUntil == default ? await LostPeriod.ReadRestoresAsync(store.Documents, stopping) : [];
        _state = (stored is null ? saved : saved.AfterStart(targets.Started)).WithRestores(restores);
        _saved = saved;
    }

    private (bool IsDone, string? Error) Settle(KeyChange change, ReplicaOutcome outcome)
    {
        if (outcome.Arrived.Count > 0 || outcome.SentDeletes > 0)
        {
            ulong[] arrived = [.. _state.Arrived, .. outcome.Arrived.Distinct().Where(id => !_state.Arrived.Contains(id))];
            _state = _state with
            {
                Arrived = arrived[Math.Max(0, arrived.Length - MostArrived)..],
                SentVersions = _state.SentVersions + outcome.SentVersions,
                SentBytes = _state.SentBytes + outcome.SentBytes,
                SentDeletes = _state.SentDeletes + outcome.SentDeletes,
            };
        }

        if (outcome.IsPostponed || outcome.Failure is { IsAboutContent: false })
        {
            return (false, outcome.Failure?.Reason);
        }

        _state = outcome.Failure is null ? _state.WithHeld(change.Key, outcome.IsHeld) : _state;
        if (change.Purpose == KeyPurpose.Check)
        {
            return (true, null);
        }

        KeyChange[] refused = Array.FindAll(_state.Refused, other => other.Key != change.Key);
        if (outcome.Failure is { } failure)
        {
            refused = [.. refused, (outcome.Rest ?? AddQuarantined(change)) with { Error = failure.Reason }];
            if (refused.Length > DeliveryPolicy.MaxQuarantined || refused.Sum(one => one.Versions.Length) > MostRefusedVersions)
            {
                return (false, $"too many objects were rejected; the last error was: {failure.Reason}");
            }
        }

        _state = _state with { Refused = refused };
        return (true, null);
    }

    /// <summary>A key is always sent together with its quarantined versions.</summary>
    private KeyChange AddQuarantined(KeyChange change) =>
        Array.Find(_state.Refused, refused => refused.Key == change.Key) is { } earlier ? KeyChange.Merge([earlier, change]) : change;

    /// <summary>Drops what was read ahead, and returns a cursor at the delivered position.</summary>
    private async ValueTask<ChangeCursor> RewindAsync(RemoteTarget target, ChangeFollower follower, CancellationToken stopping)
    {
        _cursor = null;
        await _queue.ClearAsync(this, _state.Error, stopping);
        (_target, _listAfter, _listTargetAfter, _checkAfter) = (target, _state.ListedKey, _state.ListedTargetKey, _state.CheckedKey);
        _delivered = Math.Max(_delivered, follower.Position);
        return new ChangeCursor(store.Changes, follower.Name, _delivered);
    }

    /// <returns>False if another worker has saved the checkpoint in the meantime.</returns>
    private async ValueTask<bool> TrySaveAsync(string document, CancellationToken stopping) => (await _policy.TrySaveAsync(
        document, static stored => ReplicationCheckpoint.Of(stored).Encode(), _saved!.Encode(), _state.Encode(), stopping)).Demand();

    /// <summary>Times from a clock that was ahead would report new versions as complete, and keep them out of listings.</summary>
    private void DropFutureTimes()
    {
        DateTimeOffset now = time.GetUtcNow();
        _activeAt = _activeAt.LimitTo(now);
        if (_state.CompleteUntil > now || _state.RulesSince.IsAheadOf(now) || _state.ListedFrom.IsAheadOf(now)
            || _state.KnownUntil.IsAheadOf(now))
        {
            _state = _state with
            {
                KnownUntil = _state.KnownUntil.LimitTo(now),
                CompleteUntil = _state.CompleteUntil > now ? default : _state.CompleteUntil,
                RulesSince = _state.RulesSince.LimitTo(now),
                ListedFrom = _state.ListedFrom.LimitTo(now),
            };
        }
    }

    /// <summary>Updates the checkpoint and plans listings after a rule change, a loss in the log or a resync request.</summary>
    /// <returns>True if one of these has happened.</returns>
    private bool Plan(RemoteTarget target, ReplicationRule[] rules, ChangeFollower follower)
    {
        string digest = ReplicationDocument.DigestOf(rules);
        bool hasGap = _state.LogSince != default && _state.LogSince != follower.Since;
        bool isAsked = _state.Resyncs != target.Resyncs;
        if (digest == _state.Rules && _state.LogSince == follower.Since && !isAsked)
        {
            return PlanCheck(isDue: _state is { HasMoreHeld: true, Held: [], IsListing: false });
        }

        // An unfinished listing starts again, and keeps its purpose.
        bool overwrites = isAsked ? target.OverwritingResync > _state.Resyncs && _state.LogSince != default
            : _state.Overwrites && (_state.ListedKey ?? _state.ListedTargetKey) is not null;
        _state = overwrites ? _state with { Lost = [], Held = [], HasMoreHeld = false, HasHeld = false, CheckedKey = null } : _state;
        LostPeriod[] restores = Array.FindAll(_state.Lost, period => period.IsRestore);
        PlanCheck(isDue: _state.IsHolding || (digest != _state.Rules && (_state.HasHeld || restores.Length > 0)));

        // A backup has no change log, so only a listing finds the writes that still waited in it.
        bool isRestored = _state.LogSince == default && Array.Exists(restores, period => period.To > target.Added);
        DateTimeOffset now = _activeAt = time.GetUtcNow();
        DateTimeOffset from = isAsked ? default : hasGap ? _state.CompleteUntil : isRestored ? target.Added : now;
        bool lists = hasGap || isAsked || isRestored || _state.ListedKey is not null || rules.Any(rule => rule.SendsExisting);
        _state = _state with
        {
            Rules = digest,
            RulesSince = digest == _state.Rules ? _state.RulesSince : now,
            LogSince = follower.Since,
            Resyncs = target.Resyncs,
            Overwrites = overwrites,
            ListedKey = lists && rules.Length > 0 ? "" : null,
            ListedTargetKey =
                (hasGap || isAsked || _state.ListedTargetKey is not null) && rules.Any(rule => rule.SendsRemovals) ? "" : null,
            ListedFrom = _state.ListedKey is not null && _state.ListedFrom < from ? _state.ListedFrom : from,
            Refused = rules.Length > 0 ? _state.Refused : [],
        };
        _cursor = null;
        return true;
    }

    private bool PlanCheck(bool isDue)
    {
        if (isDue)
        {
            (_state, _cursor) = (_state.WithSearch(), null);
        }

        return isDue;
    }

    /// <summary>Finds the next keys to send.</summary>
    /// <returns>False if there is nothing to do.</returns>
    private async ValueTask<bool> FetchAsync(RemoteTarget target, ReplicationRule[] rules, ChangeCursor cursor, CancellationToken stop)
    {
        if (_listAfter is { } key)
        {
            await ListAsync(target, rules, key, stop);
            return true;
        }

        if (_listTargetAfter is { } keyAtTarget)
        {
            // A target may refuse to be listed, which fails the step. That must not hold up the keys of the source's listing.
            if (_state.ListedKey is not null)
            {
                return false;
            }

            await ListTargetAsync(await senders.ConnectAsync(target, stop), rules, keyAtTarget, stop);
            return true;
        }

        // The search takes turns with the log, so that it does not hold up new writes.
        _isTurnOfCheck = !_isTurnOfCheck;
        if (_checkAfter is { } checkedKey && (_isTurnOfCheck || cursor.IsIdle))
        {
            await CheckTargetAsync(await senders.ConnectAsync(target, stop), rules, checkedKey, stop);
            return true;
        }

        return !cursor.IsIdle && await ReadLogAsync(target, rules, cursor, stop);
    }

    private async ValueTask<bool> ReadLogAsync(RemoteTarget target, ReplicationRule[] rules, ChangeCursor cursor, CancellationToken stop)
    {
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
            if (_state.CompleteUntil <= _activeAt)
            {
                Enqueue([], since: null, () => _state = _state with { CompleteUntil = asked - LogDelay });
            }

            return false;
        }

        // A rule that covers this page may have been added since the step began. The next step plans for it and reads the page again.
        if (ReplicationDocument.DigestOf(await targets.FindRulesAsync(target, stop)) != _state.Rules)
        {
            return false;
        }

        ObjectChange[] own = [.. page.Changes.Where(one => one.Bucket.Value == target.BucketId && rules.Any(rule => rule.Covers(one.Key)))];
        _activeAt = own.Length > 0 ? asked : _activeAt;
        _state = _state.AfterReading(own);
        List<KeyChange> changes = [];
        foreach (ObjectChange one in own)
        {
            if (!await IsRewriteAsync(target, one, stop))
            {
                changes.Add(one.IsRemoval
                    ? new(one.Key, [], HasRemoval: true) { RemovedAt = one.Ballot.Time }
                    : new(one.Key, [one.Version.ToString()], HasRemoval: false) { WrittenAt = one.Time });
            }
        }

        long position = page.Position;
        Enqueue(changes, own.FirstOrDefault()?.Time, () => _delivered = position);
        cursor.AdvanceTo(position);
        return true;
    }

    /// <summary>Whether a change is a key rotation or a transition. A version that cannot be read is left to the sender.</summary>
    private async ValueTask<bool> IsRewriteAsync(RemoteTarget target, ObjectChange change, CancellationToken stopping)
    {
        try
        {
            ObjectDescription? version =
                change.IsAmendment ? (await store.DescribeAsync(target.Bucket, change.Key, change.Version, stopping)).Value : null;

            // Only its date can show that an earlier change was a rewrite too, and a ballot in the future has none.
            return version?.WrittenBeforeRewrite is { } byClient
                && (version.WrittenUnder == change.Ballot || (byClient < change.Time && change.Time == change.Ballot.Time));
        }
        catch (Exception failure) when (ReplicaSender.IsAboutKey(failure))
        {
            return false;
        }
    }

    private async ValueTask ListAsync(RemoteTarget target, ReplicationRule[] rules, string after, CancellationToken stopping)
    {
        // A key is sent with all its versions at once, since the oldest must go first.
        List<ObjectDescription> rows = [];
        VersionQuery query = new() { Bucket = target.Bucket, AfterKey = after, Limit = ReplicaSender.ListedAtOnce };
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
            let due = key.Where(row => _state.IsDueInListing(row) || covering.Any(rule => rule.SendsExisting)).ToArray()
            where covering.Length > 0 && due.Length > 0

            // The target cannot report the versions behind a delete marker, so every listing would send them again.
            let isHidden = key.First().IsDeleteMarker && covering.Any(rule => rule.SendsMarkers)
            select new KeyChange(key.Key, isHidden ? [] : [.. due.Select(row => row.Version.ToString())], HasRemoval: false)
            {
                ListedWrite = key.Max(row => row.WrittenByClient),
            };
        string? next = page.NextKey is null ? null : keys[^1].Key;
        Enqueue(changes.Select(AsListed), since: null, () => _state = _state with { ListedKey = next });
        _listAfter = next;
    }

    private async ValueTask ListTargetAsync(ReplicaSender sender, ReplicationRule[] rules, string after, CancellationToken stopping)
    {
        (IEnumerable<string> keys, string? next) = await sender.ListAsync(rules, after, from: default, stopping);
        List<KeyChange> gone = [];
        foreach (string key in keys)
        {
            if (await sender.FindAsync(key, null, stopping) is null)
            {
                gone.Add(AsListed(new KeyChange(key, [], HasRemoval: true)));
            }
        }

        Enqueue(gone, since: null, () => _state = _state with { ListedTargetKey = next });
        _listTargetAfter = next;
    }

    private async ValueTask CheckTargetAsync(ReplicaSender sender, ReplicationRule[] rules, string after, CancellationToken stopping)
    {
        (IEnumerable<string> keys, string? next) =
            rules.Length == 0 ? ([], null) : await sender.ListAsync(rules, after, _state.CheckedFrom, stopping);
        IEnumerable<KeyChange> checks = keys.Select(key => new KeyChange(key, [], HasRemoval: false) { Purpose = KeyPurpose.Check });
        Enqueue(checks, since: null, () => _state = _state with { CheckedKey = next });
        _checkAfter = next;
    }

    private KeyChange AsListed(KeyChange change) =>
        change with { IsListed = true, Purpose = _state.Overwrites ? KeyPurpose.Overwrite : change.Purpose };

    private void Enqueue(IEnumerable<KeyChange> changes, DateTimeOffset? since, Action finish) =>
        _queue.Add([.. changes.GroupBy(change => change.Key).Select(key => KeyChange.Merge([.. key]))], since, finish);

    /// <summary>Retries the quarantined keys. They bypass the queue, which is stalled while the quarantine is full.</summary>
    private async ValueTask RetryAsync(CancellationToken stopping)
    {
        foreach (KeyChange[] batch in _state.Refused.Where(change => !_queue.IsInFlight(change.Key)).Chunk(ReplicaSender.MaxLargeKeys))
        {
            ReplicaOutcome[] outcomes = await Task.WhenAll(batch.Select(change => SendAsync(change, stopping)));
            string? error = null;
            foreach ((KeyChange change, ReplicaOutcome outcome) in batch.Zip(outcomes))
            {
                error = Settle(change, outcome).Error ?? error;
            }

            if (error is not null)
            {
                throw new IOException(error);
            }
        }
    }
}
