using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.S3.Requests;

/// <summary>Version ids as clients write them: those of this store, and those that another store gave to versions it handed over.</summary>
/// <remarks>
/// Ids of MinIO and RustFS are UUIDs, 36 characters; this store's own have 32. So only a request that names one of theirs has to
/// look for the version first.
/// </remarks>
public static class VersionName
{
    private const int OriginSize = 36;

    /// <summary>An id that no version has: clocks are past 1970.</summary>
    private static readonly VersionId Nowhere = new(new Ballot(0, 1));

    /// <summary>Whether the text is an id of another store.</summary>
    public static bool IsOrigin(string? text, out Guid origin)
    {
        origin = default;
        return text is { Length: OriginSize } && Guid.TryParseExact(text, "D", out origin) && origin != Guid.Empty;
    }

    /// <summary>The id as the server writes it, because ids are read in capitals too; null: it is none.</summary>
    public static string? Normalize(string? text) =>
        IsOrigin(text, out Guid origin) ? origin.ToString()
        : VersionId.TryParse(text, out VersionId version) ? version.ToString()
        : null;

    /// <summary>Describes the version that has a normalized ID of either kind, or the current version if the ID is null.</summary>
    public static async ValueTask<ObjectResult<ObjectDescription>> DescribeAsync(
        ObjectStore store, BucketRef bucket, string key, string? id, CancellationToken cancellationToken)
    {
        if (!IsOrigin(id, out Guid origin))
        {
            return await store.DescribeAsync(bucket, key, VersionId.TryParse(id, out VersionId own) ? own : null, cancellationToken);
        }

        ObjectResult<VersionId> found = await store.FindVersionAsync(bucket, key, origin, cancellationToken);
        return found.IsOk ? await store.DescribeAsync(bucket, key, found.Value, cancellationToken) : found.Error;
    }

    /// <summary>Looks for the version that the request names, if it does so by an id of another store.</summary>
    internal static async ValueTask FindAsync(S3Call call)
    {
        if (call.FoundVersion is null && IsOrigin(call.Query.Find("versionId"), out Guid origin))
        {
            call.FoundVersion = await FindAsync(call, call.Bucket, call.Key, origin);
        }
    }

    /// <summary>The id of this store for one of another store. Where there is no such version, one that no version has.</summary>
    /// <exception cref="S3Exception">Nobody can know it now.</exception>
    internal static async ValueTask<VersionId> FindAsync(S3Call call, string bucket, string key, Guid origin)
    {
        ObjectResult<VersionId> found = await TryFindAsync(call, bucket, key, origin);
        return found.IsOk ? found.Value : throw new S3Exception(found.Error.ToS3());
    }

    /// <summary>The same, with the error as a value.</summary>
    internal static async ValueTask<ObjectResult<VersionId>> TryFindAsync(S3Call call, string bucket, string key, Guid origin)
    {
        ObjectResult<VersionId> found = await call.Store.FindVersionAsync(call.Locate(bucket), key, origin, call.Cancellation);
        return found.Error is ObjectError.NoSuchVersion or ObjectError.NoSuchBucket ? Nowhere : found;
    }
}
