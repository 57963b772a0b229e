using Cairn.Client.S3;
using Cairn.Objects;
using Cairn.Objects.Changes;
using Cairn.Objects.Listing;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;

namespace Cairn.Delivery.Replication;

/// <summary>Finds the keys that one target has to get: in the change log, and by listings where the log does not reach.</summary>
/// <remarks>
/// Failure: a position counts only when all its keys have arrived or were set aside, and those are tried again. A failure that is
/// not about one key fails the step, and the job tries again. Two workers at once may send a version twice.
/// </remarks>
internal sealed class ReplicationWorker(ObjectStore store, RemoteTargets targets, TimeProvider time)
{
    /// <summary>Keys under way. Each holds a part in memory.</summary>
    private const int AtOnce = 8;

    private const int ListedAtOnce = 200;

    /// <summary>With these, the checkpoint stays small. Beyond them the log waits.</summary>
    private const int MostRefused = 100;

    private const int MostRefusedVersions = 5000;
    private const int MostArrived = 256;

    /// <summary>More than a change takes to reach the log (docs/design/change-log.md), also with clocks that differ.</summary>
    private static readonly TimeSpan LogDelay = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(30);

    /// <summary>Rules change without news from the log, so an idle worker looks into memory this often.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly Queue<KeyChange> _waiting = new();
    private (RemoteTarget Target, S3Client Client, ReplicaSender Sender)? _link;
    private ReplicationCheckpoint? _saved;
    private ReplicationCheckpoint _state = ReplicationCheckpoint.None;

    // Moves a position, once nothing waits.
    private Action? _advance;
    private long _done;
    private long _growth = -1;
    private long _savedAt;
    private long _lookedAt;
    private DateTimeOffset _activeAt = time.GetUtcNow();
    private DateTimeOffset? _waitingSince;

    public async ValueTask<TimeSpan?> TakeStepAsync(ChangeFollower follower, CancellationToken stopping)
    {
        string id = follower.Name[TargetFollowers.Prefix.Length..];
        if (Array.Find((await RemoteTargets.FindAllAsync(store, stopping)).Demand(), one => one.Id == id) is not { } target)
        {
            // A follower is made before its target. Without one for so long, that request was cut off.
            if (time.GetUtcNow() - follower.Since > TimeSpan.FromHours(1))
            {
                await store.Changes.EndAsync(follower.Name, stopping);
            }

            return Pause;
        }

        string document = ReplicationCheckpoint.NameOf(id);
        _saved ??= _state = ReplicationCheckpoint.Of((await store.Documents.ReadAsync(document, stopping)).OrNone().Demand());
        ReplicationRule[] rules = await targets.FindRulesAsync(target, stopping);
        bool isPlanned = Plan(target, rules, follower);
        bool isIdle = false;
        try
        {
            isIdle = _advance is null && !await FetchAsync(target, rules, follower, stopping);
            targets.Progress[id] = new TargetProgress(target, _state, _waitingSince);
            await SendSomeAsync(target, rules, stopping);
            _state = _state with { Error = null };
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            _state = _state with { Error = ReplicaSender.Describe(failure) };
        }

        targets.Progress[id] = new TargetProgress(target, _state, _waitingSince);
        if (isPlanned || _state.Error != _saved.Error || time.GetElapsedTime(_savedAt) >= SavePeriod)
        {
            if (_state != _saved && !await TrySaveAsync(document, stopping))
            {
                _waiting.Clear();
                (_saved, _advance, _done, _growth) = (null, null, 0, -1);
                return Pause;
            }

            (_saved, _savedAt) = (_state, time.GetTimestamp());
            if (_done > follower.Position)
            {
                await store.Changes.ConfirmAsync(follower.Name, _done, stopping);
            }
        }

        return _state.Error is not null ? throw new IOException($"Replication to {target.Address} is stalled: {_state.Error}")
            : isIdle ? Pause
            : TimeSpan.Zero;
    }

    /// <returns>False: another worker has saved meanwhile, and may have set keys aside that this one does not know.</returns>
    private async ValueTask<bool> TrySaveAsync(string document, CancellationToken stopping)
    {
        (byte[] before, byte[] after) = (_saved!.Encode(), _state.Encode());
        ObjectResult<bool> saved = await store.Targets.SaveAsync(
            document, present => ReplicationCheckpoint.Of(present).Encode().AsSpan().SequenceEqual(before) ? after : null, stopping);
        return saved.IsOk ? saved.Value : throw new IOException($"The store returned {saved.Error}.");
    }

    /// <summary>Begins a listing where rules are new, the log has a gap, or somebody asks for it.</summary>
    /// <returns>Whether anything of that is so.</returns>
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
        (_advance, _growth) = (null, -1);
        return true;
    }

    /// <summary>Finds the next keys.</summary>
    /// <returns>False: there is nothing to do.</returns>
    private async ValueTask<bool> FetchAsync(RemoteTarget target, ReplicationRule[] rules, ChangeFollower follower, CancellationToken stop)
    {
        bool isDue = time.GetElapsedTime(_lookedAt) >= LookPeriod;
        if (isDue)
        {
            (_lookedAt, _growth) = (time.GetTimestamp(), -1);
        }

        if (_state.Refused.Length > 0 && isDue)
        {
            await RetryAsync(target, rules, stop);
        }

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

        (long growth, DateTimeOffset asked) = (store.Changes.Growth, time.GetUtcNow());
        if (growth == _growth)
        {
            return false;
        }

        long after = Math.Max(_done, follower.Position);
        ChangePage page = (await store.Changes.ReadAsync(follower.Name, after, stop)).Demand();
        if (page.Position == after)
        {
            // Once it has passed the last change, an idle target costs no more writes.
            (_growth, _waitingSince) = (growth, null);
            _state = _state.CompleteUntil > _activeAt ? _state : _state with { CompleteUntil = asked - LogDelay };
            return false;
        }

        // Since this step began, the log may have skipped segments, and a rule may have come that wants this page. The next step plans.
        if (ReplicationDocument.DigestOf(await targets.FindRulesAsync(target, stop)) != _state.Rules
            || (page.Position != after + 1 && (await store.Changes.ListFollowersAsync(stop)).Demand()
                .Any(other => other.Name == follower.Name && other.Since != follower.Since)))
        {
            return false;
        }

        ObjectChange[] own = [.. page.Changes.Where(one => one.Bucket.Value == target.BucketId && rules.Any(rule => rule.Covers(one.Key)))];
        (_waitingSince, _activeAt) = own is [var first, ..] ? (first.Time, asked) : ((DateTimeOffset?)null, _activeAt);
        Enqueue(
            own.Select(one => new KeyChange(one.Key, one.IsRemoval ? [] : [one.Version.ToString()], one.IsRemoval)),
            () => _done = page.Position);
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

            // The target cannot tell what it has behind a delete marker, and would get it again with every listing.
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
            // While the target fails, one key is enough to find out whether it is back.
            KeyChange[] batch = [.. _waiting.Take(_state.Error is null ? AtOnce : 1)];
            await SendAsync(target, rules, batch, stopping);
            Array.ForEach(batch, _ => _waiting.Dequeue());
        }

        if (_waiting.Count == 0)
        {
            _advance?.Invoke();
            _advance = null;
        }
    }

    /// <summary>Sends keys, each with what was refused of it before. Throws unless all have arrived or were set aside.</summary>
    private async ValueTask SendAsync(RemoteTarget target, ReplicationRule[] rules, KeyChange[] batch, CancellationToken stopping)
    {
        ReplicaSender sender = await ConnectAsync(target, stopping);
        ILookup<bool, KeyChange> before = _state.Refused.ToLookup(refused => batch.Any(change => change.Key == refused.Key));
        KeyChange?[] outcomes =
            await Task.WhenAll(before[true].Concat(batch).GroupBy(change => change.Key).Select(KeyChange.Merge).Select(TryAsync));
        KeyChange[] refused = [.. before[false], .. outcomes.OfType<KeyChange>()];
        (ulong Id, long? Bytes)[] arrived = [.. sender.Arrived];
        bool isFull = refused.Length > MostRefused || refused.Sum(change => change.Versions.Length) > MostRefusedVersions;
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
            throw new IOException($"too many keys were rejected; the last error was: {refused[^1].Error}");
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
