using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Changes;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;

namespace Cairn.Delivery.Replication;

/// <summary>Finds out from the checkpoints of a bucket's targets whether a version has reached them.</summary>
/// <remarks>Failure: a checkpoint that cannot be read leaves the version pending.</remarks>
public static class VersionDelivery
{
    private const string Completed = "COMPLETED";
    private const string Failed = "FAILED";
    private const string Pending = "PENDING";

    /// <summary>The first one that holds for any target counts.</summary>
    private static readonly string[] Ranks = [Failed, Pending, Completed];

    /// <summary>Returns the value of x-amz-replication-status, or null if no rule sends the version.</summary>
    public static async ValueTask<string?> FindStatusAsync(
        ObjectStore store, BucketRef bucket, ObjectDescription version, CancellationToken cancellationToken)
    {
        if ((await store.GetBucketAsync(bucket, cancellationToken)).Value is not { } found
            || (await ListAsync(store, found, version, cancellationToken)).Value is not { } targets)
        {
            return Pending;
        }

        return Array.Find(Ranks, rank => targets.Exists(target => target.Status == rank));
    }

    /// <returns>Whether some target may still lack a version that a rule sends to it, or a quorum error.</returns>
    public static async ValueTask<ObjectResult<bool>> IsOwedAsync(
        ObjectStore store, BucketDescription bucket, ObjectDescription version, CancellationToken cancellationToken)
    {
        ObjectResult<List<TargetStatus>> targets = await ListAsync(store, bucket, version, cancellationToken);
        if (!targets.IsOk)
        {
            return targets.Error;
        }

        foreach (TargetStatus target in targets.Value.Where(target => target.MayBeOwed))
        {
            if (!target.AwaitsOnlyLog || !await HasPassedAsync(store, target.Id, version, cancellationToken))
            {
                return true;
            }
        }

        return false;
    }

    // The checkpoint never passes a version that is dated in the future, or that healing has rewritten while the target was idle.
    private static async ValueTask<bool> HasPassedAsync(
        ObjectStore store, string target, ObjectDescription version, CancellationToken cancellationToken)
    {
        DateTimeOffset now = store.Jobs.All.Time.GetUtcNow();
        DateTimeOffset logged = version.WrittenAtLatest + ReplicationWorker.LogDelay;

        // A ballot that is ahead does not tell when the write reaches the log, but the version's date does.
        DateTimeOffset written = version.WrittenAtLatest.IsAheadOf(now) ? version.WrittenByClient : version.WrittenAtLatest;
        return (written + ReplicationWorker.LogDelay < now || written.IsAheadOf(now))
            && (await store.Changes.ListFollowersAsync(cancellationToken)).Value
                ?.FirstOrDefault(follower => follower.Name == TargetFollowers.Prefix + target) is { } follower
            && (await store.Changes.PeekAsync(follower.Position, cancellationToken)).Value is { HasGap: false } next
            && next.Changes.All(change => change.Time > logged)
            && (await store.Documents.ReadAsync(ReplicationCheckpoint.NameOf(target), cancellationToken)).Document is { } saved
            && ReplicationCheckpoint.Of(saved) is { IsListing: false } state
            && state.LogSince == follower.Since
            && !IsRefused(state, version);
    }

    private static bool IsRefused(ReplicationCheckpoint state, ObjectDescription version) =>
        state.Refused.Any(refused => refused.Key == version.Key && refused.Versions.Contains(version.Version.ToString()));

    /// <returns>The targets whose rules cover the key, or a quorum error.</returns>
    private static async ValueTask<ObjectResult<List<TargetStatus>>> ListAsync(
        ObjectStore store, BucketDescription bucket, ObjectDescription version, CancellationToken cancellationToken)
    {
        List<TargetStatus> found = [];
        ObjectResult<BucketSettings> settings = await store.GetBucketSettingsAsync(bucket, cancellationToken);
        if (!settings.IsOk || settings.Value.Find(ReplicationDocument.Name) is null)
        {
            return settings.IsOk ? found : settings.Error;
        }

        ObjectResult<RemoteTarget[]> targets = await RemoteTargets.FindAllAsync(store, cancellationToken);
        foreach (RemoteTarget target in targets.Value?.Where(target => target.BucketId == bucket.Id.Value) ?? [])
        {
            ReplicationRule[] rules = ReplicationDocument.Find(settings.Value).For(target);
            if (!Array.Exists(rules, rule => rule.Covers(version.Key)))
            {
                continue;
            }

            var state = ReplicationCheckpoint.Of(
                (await store.Documents.FindAsync(ReplicationCheckpoint.NameOf(target.Id), cancellationToken)).Document);
            bool isPlanned = state.Rules == ReplicationDocument.DigestOf(rules);

            // The expiry of a held key would delete its newer copy, even if no rule sends the version itself.
            bool isHeld = state.Held.Contains(version.Key);
            bool mayBeHeld = isHeld || state.HasMoreHeld || state.CheckedKey is not null;
            ReplicationRule? rule = ReplicaMark.IsReplica(bucket.Name, version) ? null : Array.Find(rules, one => one.Wants(version));
            found.Add(rule is null ? new(target.Id, null, MayBeOwed: mayBeHeld || !isPlanned)
                : mayBeHeld ? new(target.Id, isHeld ? Failed : Pending, MayBeOwed: true)
                : state.Arrived.Contains(ReplicaMark.Of(target, rule, version).Id) ? new(target.Id, Completed)
                : isPlanned ? Judge(target, rule, state, version)
                : new(target.Id, Pending, MayBeOwed: true));
        }

        return targets.IsOk ? found : targets.Error;
    }

    private static TargetStatus Judge(RemoteTarget target, ReplicationRule rule, ReplicationCheckpoint state, ObjectDescription version)
    {
        bool isExisting = version.WrittenByClient < state.RulesSince && !rule.SendsExisting;
        bool isComplete = version.WrittenByClient < state.CompleteUntil && !state.IsListing;
        string? status = state.Refused.Any(refused => refused.Key == version.Key) ? Failed
            : isExisting ? null
            : isComplete ? Completed
            : Pending;

        // A version that is older than the present rules may still wait in the log, because the former ones covered it too.
        bool isBeforeLog = isExisting && version.WrittenAtLatest < state.LogSince && !state.IsListing;
        bool isSent = isComplete && version.WrittenAtLatest < state.CompleteUntil;
        bool isRefused = IsRefused(state, version);
        return new(target.Id, status, isRefused || !(isSent || isBeforeLog), !isRefused && state is { Error: null, IsListing: false });
    }

    /// <param name="Id">The ID of the target.</param>
    /// <param name="Status">What clients are told.</param>
    /// <param name="MayBeOwed">The checkpoint does not show that the version was sent or will never be.</param>
    /// <param name="AwaitsOnlyLog">The position in the change log can still show that.</param>
    private readonly record struct TargetStatus(string Id, string? Status, bool MayBeOwed = false, bool AwaitsOnlyLog = false);
}
