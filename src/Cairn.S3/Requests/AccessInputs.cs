using Cairn.Http.Authentication;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Multipart;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.S3.Requests;

/// <summary>Reads what it takes to decide about a request, where that is not in memory.</summary>
/// <remarks>
/// Purpose: nearly all requests are decided without waiting for anything. Only one that cannot be comes here, once for the users, once
/// for its upload, once for its body, and once for its object: for the tags, and for the access control list.
/// </remarks>
internal static class AccessInputs
{
    /// <summary>Decides again with what was missing.</summary>
    /// <param name="call">The request.</param>
    /// <param name="authenticator">Loads the users.</param>
    /// <param name="error">What the first attempt ended in.</param>
    /// <param name="endpoint">Authorises the request.</param>
    /// <param name="prepare">Makes another attempt.</param>
    public static async Task<S3Error?> CompleteAsync(
        S3Call call,
        Authenticator authenticator,
        S3Error? error,
        IRequestEndpoint endpoint,
        Func<S3Call, IRequestEndpoint, S3Error?> prepare)
    {
        error = await LoadUsersAsync(error);
        if (VendedTable.IsUnread(call))
        {
            error = await VendedTable.ReadAsync(call) ?? await DecideAsync();
        }

        if (error is not null && call is { LacksUpload: true, IsUploadRead: false })
        {
            error = await ReadUploadAsync(call) ?? await DecideAsync();
        }

        if (error is not null && call is { LacksDocument: true, Document: null })
        {
            error = await ReadDocumentAsync(call) ?? await DecideAsync();
        }

        if (error is not null && call is { LacksStored: true, Stored: null })
        {
            await VersionName.FindAsync(call);
            error = call.ReadVersion(out VersionId? version);
            if (error is null)
            {
                (error, call.Stored) = await ReadAsync(call, call.Bucket, call.Key, version);
                error ??= await DecideAsync();
            }

            // A list of the object might have let the caller in. Whoever may not list the bucket hears of a denial all the same.
            if (ReferenceEquals(error, S3Error.AccessDenied) && ReferenceEquals(call.Stored, StoredObject.NoKey)
                && call.BucketModel.HasAcls(call.Options))
            {
                error = S3Error.NoSuchKey;
            }
        }

        // A statement may ask about the body only once its conditions on the object's tags have held.
        if (error is not null && call is { LacksDocument: true, Document: null })
        {
            error = await ReadDocumentAsync(call) ?? await DecideAsync();
        }

        return await MissingKeys.ExplainAsync(call, error);

        // Each attempt authenticates again, and the users may have changed since the previous one.
        ValueTask<S3Error?> DecideAsync() => LoadUsersAsync(prepare(call, endpoint));

        async ValueTask<S3Error?> LoadUsersAsync(S3Error? outcome) =>
            ReferenceEquals(outcome, Authenticator.IdentitiesNotLoaded)
                ? await authenticator.LoadIdentitiesAsync(call) ?? prepare(call, endpoint)
                : outcome;
    }

    private static async ValueTask<S3Error?> ReadDocumentAsync(S3Call call)
    {
        if (await call.Memory.ReserveAsync(call, RequestMemory.ForDocument(call) ?? 0) is { } refusal)
        {
            return refusal;
        }

        await BufferedBody.ReadAsync(call, needsIntegrity: false);
        return null;
    }

    private static async ValueTask<S3Error?> ReadUploadAsync(S3Call call)
    {
        ObjectResult<FoundUpload> upload = await call.Store.GetUploadAsync(
            call.BucketRef, call.Key, UploadAddress.IdOf(call), call.Cancellation);
        if (upload.Error == ObjectError.NoSuchUpload && call.Operation?.Name == "CompleteMultipartUpload")
        {
            // A client that lost the answer asks again: the version that the upload has become is encrypted like it.
            ObjectResult<ObjectDescription> ended = await call.Store.DescribeAsync(call.BucketRef, call.Key, null, call.Cancellation);
            call.UploadEncryption = ended.Value?.Encryption;
        }
        else if (!upload.IsOk)
        {
            return UploadAddress.ToError(call, upload.Error);
        }
        else
        {
            call.UploadEncryption = upload.Value.Description.Encryption;
        }

        call.IsUploadRead = true;
        return null;
    }

    /// <summary>Decides again on the version that is answered, if another version decided so far or another account owns it.</summary>
    public static S3Error? Confirm(S3Call call, ObjectDescription answered)
    {
        if (call.Stored is null && answered.Owner is null)
        {
            return null;
        }

        call.Stored = ToStored(call, call.Bucket, answered);
        return OperationAuthorization.CheckRow(call, call.Operation!);
    }

    /// <summary>Reads what an object says of who may use it.</summary>
    /// <returns>The error when nobody can know it now.</returns>
    public static async ValueTask<(S3Error? Error, StoredObject Stored)> ReadAsync(
        S3Call call, string bucket, string key, VersionId? version)
    {
        ObjectResult<ObjectDescription> found = await call.Store.DescribeAsync(call.Locate(bucket), key, version, call.Cancellation);
        return found.IsOk ? (null, ToStored(call, bucket, found.Value))
            : found.Error == ObjectError.NoSuchKey ? (null, StoredObject.NoKey)
            : found.Error is ObjectError.NoSuchBucket or ObjectError.NoSuchVersion or ObjectError.VersionIsDeleteMarker
                ? (null, StoredObject.None)
            : (found.Error.ToS3(found.Value), StoredObject.None);
    }

    public static StoredObject ToStored(S3Call call, string bucket, ObjectDescription found) =>
        StoredObject.Of(found, BucketLookup.GetModel(call, bucket), call.Options);
}
