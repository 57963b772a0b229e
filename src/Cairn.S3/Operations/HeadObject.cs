using Cairn.Delivery.Replication;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Objects;
using Cairn.S3.Replication;
using Cairn.S3.Requests;

namespace Cairn.S3.Operations;

internal static class HeadObject
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (call.ReadVersion(out VersionId? version) is { } versionError)
        {
            return versionError;
        }

        if (call.Query.Has("partNumber"))
        {
            return await HandlePartAsync(call, version);
        }

        ObjectResult<ObjectDescription> result = await call.Store.DescribeAsync(
            call.BucketRef, call.Key, version, call.Cancellation);
        return result.IsOk
            ? await AnswerAsync(call, result.Value, [])
            : result.Error.ToS3(result.Value);
    }

    private static async ValueTask<S3Error?> AnswerAsync(S3Call call, ObjectDescription description, IReadOnlyList<ObjectPart> parts)
    {
        S3Error? error = ObjectReading.Prepare(call, description, parts, out _);
        if (error is null)
        {
            await ReplicationStatus.WriteAsync(call, description);
            if (ReplicationHeaders.MaySeeMark(call, description) && await call.Store.Replicas.MayShareAsync(call.Bucket, call.Cancellation))
            {
                call.Response.Headers[ReplicaMark.SharedHeader] = "true";
            }
        }

        return error;
    }

    // Only an open version knows where its parts begin.
    private static async Task<S3Error?> HandlePartAsync(S3Call call, VersionId? version)
    {
        ObjectResult<ObjectReader> result = await call.Store.OpenAsync(
            call.BucketRef, call.Key, version, ReadRange.Nothing, call.Cancellation);
        await using ObjectReader? reader = result.Value;
        return result.IsOk
            ? await AnswerAsync(call, reader!.Description, reader.Parts)
            : result.Error.ToS3(reader?.Description);
    }
}
