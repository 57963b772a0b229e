using Cairn.Federation;
using Cairn.Federation.Running.Quorum;
using Cairn.Http.Errors;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Replication;

/// <summary>The header with which a request asks to wait for other sites.</summary>
internal static class ModeHeader
{
    /// <summary>Has the writes of this request wait as it asks. Not async, so that the mode holds in the caller.</summary>
    /// <exception cref="S3Exception">It asks for what cannot be had.</exception>
    public static void Apply(S3Call call)
    {
        if (HttpMethods.IsGet(call.Request.Method)
            || (call.Header("x-cairn-replication") ?? call.Header("x-rs3gw-consistency")) is not { } mode)
        {
            return;
        }

        RequestMode.Least = mode switch
        {
            "async" => ReplicationMode.Async,
            not ("quorum" or "sync") => throw new S3Exception(
                S3Error.InvalidArgument.Because("The header x-cairn-replication must be async, quorum or sync.")),
            _ when call.Store.Replicas.Guard is null => throw new S3Exception(
                S3Error.InvalidRequest.Because(
                    "This store is not a site in a federation, so a write cannot wait for other sites. Omit the "
                    + "x-cairn-replication header.")),
            "quorum" => ReplicationMode.Quorum,
            _ => ReplicationMode.Sync,
        };
    }
}
