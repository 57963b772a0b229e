using Cairn.Delivery.Replication;
using Cairn.Objects.Versions;
using Cairn.S3.Requests;

namespace Cairn.S3.Replication;

/// <summary>The header that says whether a version has reached its targets.</summary>
internal static class ReplicationStatus
{
    public static async ValueTask WriteAsync(S3Call call, ObjectDescription version)
    {
        if (ReplicaMark.IsReplica(call.Bucket, version))
        {
            call.Response.Headers[ReplicationHeaders.Status] = "REPLICA";
        }
        else if (call.BucketModel.HasReplication
            && await VersionDelivery.FindStatusAsync(call.Store, call.BucketRef, version, call.Cancellation) is { } status)
        {
            call.Response.Headers[ReplicationHeaders.Status] = status;
        }
    }
}
