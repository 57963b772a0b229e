using Cairn.Http.Errors;
using Cairn.Http.Xml;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.S3.Requests;

namespace Cairn.S3.Objects;

/// <summary>What the operations on retention and legal hold of one version share.</summary>
internal static class LockedVersion
{
    /// <summary>Answers with a part of a version's lock.</summary>
    /// <param name="call">The request.</param>
    /// <param name="render">Writes the document; false: the version does not have it.</param>
    public static async Task<S3Error?> RespondAsync(S3Call call, Func<XmlOutput, ObjectDescription, bool> render)
    {
        if (call.ReadVersion(out VersionId? version) is { } versionError)
        {
            return versionError;
        }

        ObjectResult<BucketDescription> bucket = await call.Store.GetBucketAsync(call.BucketRef, call.Cancellation);
        if (!bucket.IsOk || bucket.Value.Lock is null)
        {
            return bucket.IsOk ? S3Error.NoBucketLock : bucket.Error.ToS3();
        }

        ObjectResult<ObjectDescription> found = await call.Store.DescribeAsync(call.BucketRef, call.Key, version, call.Cancellation);
        if (!found.IsOk)
        {
            return found.Error.ToS3(found.Value);
        }

        if (AccessInputs.Confirm(call, found.Value) is { } denied)
        {
            return denied;
        }

        using var xml = new XmlOutput();
        if (!render(xml, found.Value))
        {
            return S3Error.NoSuchObjectLock;
        }

        await xml.RespondAsync(call);
        return null;
    }

    /// <summary>The version that is to be changed; asks again where what is stored with it let the caller in.</summary>
    /// <remarks>Until the body was there, another version may have become the current one, or this one have got other tags.</remarks>
    public static async ValueTask<(S3Error? Denied, VersionId? Version)> ConfirmAsync(S3Call call, VersionId? version)
    {
        if (call.Stored is null)
        {
            return (null, version);
        }

        ObjectResult<ObjectDescription> found = await call.Store.DescribeAsync(call.BucketRef, call.Key, version, call.Cancellation);
        return found.IsOk
            ? (AccessInputs.Confirm(call, found.Value), found.Value.Version)
            : (found.Error.ToS3(found.Value), version);
    }

    /// <summary>Answers a request that has changed a lock, or could not.</summary>
    public static S3Error? Respond(S3Call call, ObjectResult<ObjectDescription> changed)
    {
        call.Response.ContentLength = changed.IsOk ? 0 : null;
        return changed.IsOk ? null : changed.Error.ToS3(changed.Value);
    }
}
