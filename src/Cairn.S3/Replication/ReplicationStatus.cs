using Cairn.Delivery.Replication;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Versions;
using Cairn.S3.Requests;

namespace Cairn.S3.Replication;

/// <summary>The header that says whether a version has reached its targets. It follows from their checkpoints.</summary>
/// <remarks>Failure: what cannot be read leaves the version pending, and never fails the request.</remarks>
internal static class ReplicationStatus
{
    private const string Pending = "PENDING";

    /// <summary>The first that holds for any target counts.</summary>
    private static readonly string[] Ranks = ["FAILED", Pending, "COMPLETED"];

    public static async ValueTask WriteAsync(S3Call call, ObjectDescription version)
    {
        if (ReplicaMark.IsReplica(call.Bucket, version))
        {
            call.Response.Headers[ReplicationHeaders.Status] = "REPLICA";
        }
        else if (call.BucketModel.HasReplication && await FindAsync(call, version) is { } status)
        {
            call.Response.Headers[ReplicationHeaders.Status] = status;
        }
    }

    private static async ValueTask<string?> FindAsync(S3Call call, ObjectDescription version)
    {
        if ((await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation)).Value is not BucketDescription bucket
            || (await call.Store.GetBucketSettingsAsync(bucket, call.Cancellation)).Value is not BucketSettings settings
            || (await RemoteTargets.FindAllAsync(call.Store, call.Cancellation)).Value is not { } targets)
        {
            return Pending;
        }

        List<string?> each = [];
        foreach (RemoteTarget target in targets.Where(target => target.BucketId == bucket.Id.Value))
        {
            ReplicationRule[] rules = ReplicationDocument.Find(settings).For(target);
            if (Array.Find(rules, rule => rule.Wants(version)) is not { } rule)
            {
                continue;
            }

            var state = ReplicationCheckpoint.Of(
                (await call.Store.Documents.FindAsync(ReplicationCheckpoint.NameOf(target.Id), call.Cancellation)).Document);
            each.Add(
                state.Arrived.Contains(ReplicaMark.Of(target, rule, version).Id) ? "COMPLETED"
                : state.Rules != ReplicationDocument.DigestOf(rules) ? Pending
                : state.Refused.Any(refused => refused.Key == version.Key) ? "FAILED"
                : version.Written < state.RulesSince && !rule.SendsExisting ? null
                : version.Written < state.CompleteUntil && !state.IsListing ? "COMPLETED"
                : Pending);
        }

        return Array.Find(Ranks, each.Contains);
    }
}
