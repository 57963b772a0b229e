using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Conditions;
using Cairn.S3.Locks;
using Cairn.S3.Objects;
using Cairn.S3.Replication;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Operations;

internal static class DeleteObject
{
    public static async Task<S3Error?> HandleAsync(S3Call call)
    {
        if (ReplicationHeaders.MakeVersion(call))
        {
            return await FollowMarkerAsync(call);
        }

        WriteCondition? condition = null;
        bool isForced = false;
        S3Error? error = call.ReadVersion(out VersionId? version)
            ?? WriteConditions.TryParseDelete(call, out condition)
            ?? ForcedDelete.TryParse(call, isSelective: version is not null || condition is not null, out isForced);
        if (error is not null)
        {
            return error;
        }

        if (isForced)
        {
            return await ForcedDelete.HandleAsync(call);
        }

        string? name = VersionName.Normalize(call.Query.Find("versionId"));
        ObjectResult<DeleteReceipt> result = await GovernanceBypass.DeleteAsync(call, call.Key, version, name, condition);
        return result.IsOk ? Respond(call, result.Value, name) : result.Error.ToS3();
    }

    /// <summary>Adds or removes a delete marker as another store has done.</summary>
    /// <remarks>MinIO sends the same request for both. A removal has the id of a marker that is here, and another date.</remarks>
    private static async Task<S3Error?> FollowMarkerAsync(S3Call call)
    {
        if (ReplicationHeaders.TryReadOrigin(call, out VersionOrigin? origin) is { } error)
        {
            return error;
        }

        ObjectResult<VersionId> present = origin!.IsNullVersion
            ? ObjectError.NoSuchVersion
            : await call.Store.FindVersionAsync(call.BucketRef, call.Key, origin.Id, call.Cancellation);
        if (present.Error is not (ObjectError.None or ObjectError.NoSuchVersion))
        {
            return present.Error.ToS3();
        }

        bool isRemoval = present.IsOk && !origin.Describes(present.Value);
        if (isRemoval && present.Value.Birth.Time > origin.Modified)
        {
            // After a wrong clock, the birth may not show the marker's date. A repeated request must not remove the marker.
            ObjectResult<ObjectDescription> found =
                await call.Store.DescribeAsync(call.BucketRef, call.Key, present.Value, call.Cancellation);
            if (found.Value is null && found.Error != ObjectError.NoSuchVersion)
            {
                return found.Error.ToS3();
            }

            isRemoval = found.Value is null || !origin.DescribesRaised(found.Value);
        }

        ObjectResult<DeleteReceipt> result = isRemoval
            ? await call.Store.DeleteAsync(call.BucketRef, call.Key, present.Value, condition: null, call.Cancellation)
            : await call.Store.PutMarkerAsync(call.BucketRef, call.Key, origin, call.Cancellation);
        return result.IsOk
            ? Respond(call, result.Value, VersionName.Normalize(call.Query.Find("versionId")))
            : await ReplicationHeaders.ToErrorAsync(call, result.Error);
    }

    private static S3Error? Respond(S3Call call, DeleteReceipt receipt, string? name)
    {
        ObjectHeaders.WriteVersion(call.Response, name ?? receipt.Version.ToString(), receipt.IsVersioned);
        if (receipt.IsDeleteMarker)
        {
            call.Response.Headers["x-amz-delete-marker"] = "true";
        }

        call.Response.StatusCode = StatusCodes.Status204NoContent;
        return null;
    }
}
