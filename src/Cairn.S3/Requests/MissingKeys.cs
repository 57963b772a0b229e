using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.S3.Requests;

/// <summary>Tells a caller who may list a key, but not read it, that the key or the version does not exist.</summary>
/// <remarks>
/// Invariant: the response reveals only what a listing with the key as its prefix shows. In particular, it has no
/// headers about a delete marker. An explicit Deny of the read always gives 403.
/// </remarks>
internal static class MissingKeys
{
    /// <summary>Returns 404 in place of a denial where the addressed object is missing; otherwise the given error.</summary>
    public static async ValueTask<S3Error?> ExplainAsync(S3Call call, S3Error? error)
    {
        bool isRead = call.Operation?.Name is "GetObject" or "HeadObject" or "GetObjectAttributes"
            or "GetObjectTagging" or "GetObjectAcl" or "GetObjectRetention" or "GetObjectLegalHold";
        if (!isRead)
        {
            return error;
        }

        ObjectError missing = await FindAsync(call, error, call.Bucket, call.Key, call.Query.Find("versionId"));
        return missing == ObjectError.None ? error : missing.ToS3();
    }

    /// <summary>Looks for an object whose read has just been decided.</summary>
    /// <returns>NoSuchKey or NoSuchVersion if the caller may know that; None if the decision stands.</returns>
    public static async ValueTask<ObjectError> FindAsync(
        S3Call call, S3Error? error, string bucket, string key, string? versionText)
    {
        if (!ReferenceEquals(error, S3Error.AccessDenied)
            || !call.LacksGrant
            || !call.MayList(bucket, key, withVersions: versionText is not null))
        {
            return ObjectError.None;
        }

        VersionId version = default;
        if (versionText is not null && !VersionId.TryParse(versionText, out version))
        {
            return ObjectError.None;
        }

        ObjectResult<ObjectDescription> found = await call.Store.DescribeAsync(
            call.Locate(bucket), key, versionText is null ? null : version, call.Cancellation);
        return found.Error is ObjectError.NoSuchKey or ObjectError.NoSuchVersion ? found.Error : ObjectError.None;
    }
}
