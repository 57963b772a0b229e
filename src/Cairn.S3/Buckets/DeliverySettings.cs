using Cairn.Delivery.Events;
using Cairn.Delivery.Replication;
using Cairn.Http.Errors;
using Cairn.Objects.Buckets;
using Cairn.Objects.Events;
using Cairn.S3.Requests;

namespace Cairn.S3.Buckets;

/// <summary>Checks the targets in the notification and replication settings of a bucket before the settings are stored.</summary>
internal static class DeliverySettings
{
    /// <summary>Has the change log kept for the targets of a text, before its rules count.</summary>
    public static async ValueTask<S3Error?> PrepareEventsAsync(S3Call call, string text)
    {
        if (!call.BucketOwner.IsStore)
        {
            return S3Error.AccessDenied.Because(
                "Only the store's own account can use event targets, and this bucket belongs to another account. Listen for the bucket's "
                + "events instead (ListenBucketNotification).");
        }

        EventRule[] rules = NotificationDocument.Read(text);
        string[] targets = [.. rules.Select(rule => rule.Target).Distinct()];
        if (Array.Find(targets, target => call.Store.Events.FindTarget(target) is null) is { } unknown)
        {
            return S3Error.InvalidArgument
                .Because("A specified destination ARN does not exist. The operator configures targets with the CAIRN_NOTIFY_... variables; "
                    + "'cairn admin events' lists them.")
                .With("ArgumentName", "Queue")
                .With("ArgumentValue", NotificationDocument.ArnStart + unknown);
        }

        // Earlier releases send copies and forms as Put, and cannot read a rule that asks for them alone.
        if (rules.Any(rule => (rule.Kinds & (EventKinds.Copy | EventKinds.Post)) != 0 && !rule.Kinds.HasFlag(EventKinds.Put))
            && await BucketSetting.AllowWiderAsync(call, "a rule for only Copy or Post events") is { } tooEarly)
        {
            return tooEarly;
        }

        foreach (string target in targets)
        {
            if (await call.Store.Events.EnsureQueueAsync(target, call.Cancellation) is { } problem)
            {
                return S3Error.ServiceUnavailable.Because($"The store cannot send events yet. {problem}");
            }
        }

        return null;
    }

    /// <summary>Refuses a text that names anything but the targets of its bucket.</summary>
    public static async ValueTask<S3Error?> PrepareReplicationAsync(S3Call call, string text)
    {
        BucketDescription bucket = (await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation)).OrThrow();
        RemoteTarget[] targets = (await RemoteTargets.FindAllAsync(call.Store, call.Cancellation)).OrThrow();
        ReplicationRule[] rules = ReplicationDocument.Read(text);
        return rules.FirstOrDefault(rule => !targets.Any(target => target.BucketId == bucket.Id.Value && target.IsNamedBy(rule)))
            is not { } unknown
            ? null
            : S3Error.InvalidArgument
                .Because("The destination is not a target of this bucket. An administrator can add one with 'cairn admin replication add'.")
                .With("ArgumentName", "Bucket")
                .With("ArgumentValue", unknown.Destination);
    }
}
