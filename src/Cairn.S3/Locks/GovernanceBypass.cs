using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Requests;

namespace Cairn.S3.Locks;

/// <summary>The header by which a request ends the retention of a version in governance mode before its time.</summary>
/// <remarks>
/// AWS's console sends it with every delete. So the right is only asked for once a version turns out to be locked: whoever does
/// not have it can delete all others.
/// </remarks>
internal static class GovernanceBypass
{
    public const string Header = "x-amz-bypass-governance-retention";

    /// <param name="call">The request.</param>
    /// <param name="key">The object.</param>
    /// <param name="version">Null: the current one.</param>
    /// <param name="name">The same as clients write it.</param>
    /// <param name="condition">Of the delete.</param>
    public static async ValueTask<ObjectResult<DeleteReceipt>> DeleteAsync(
        S3Call call, string key, VersionId? version, string? name, WriteCondition? condition)
    {
        ObjectResult<DeleteReceipt> result = await call.Store.DeleteAsync(call.BucketRef, key, version, condition, call.Cancellation);
        return result.Error == ObjectError.VersionLocked && await IsAllowedAsync(call, key, version, name)
            ? await call.Store.DeleteAsync(call.BucketRef, key, version, condition, bypassesGovernance: true, call.Cancellation)
            : result;
    }

    /// <summary>Whether the request asks for it, and the caller has the right.</summary>
    public static async ValueTask<bool> IsAllowedAsync(S3Call call, string key, VersionId? version, string? name)
    {
        const string action = "s3:BypassGovernanceRetention";
        if (!string.Equals(call.Header(Header), "true", StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        if (key != call.Key)
        {
            return call.AuthorizeOther(action, call.Bucket, key, name) is null;
        }

        S3Error? denied = call.Authorize(action, call.Bucket, key);
        if (denied is not null && call is { LacksStored: true, Stored: null })
        {
            // The right to the operation itself needed no look at the version's tags.
            (denied, call.Stored) = await AccessInputs.ReadAsync(call, call.Bucket, key, version);
            denied ??= call.Authorize(action, call.Bucket, key);
        }

        return denied is null;
    }
}
