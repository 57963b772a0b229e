using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Store;
using Cairn.Security.Policies.Documents;

namespace Cairn.S3.Settings;

/// <summary>Reads a bucket's policy outside an S3 request.</summary>
public static class StoredBucketPolicy
{
    /// <returns>Null if the bucket does not exist or has no policy.</returns>
    /// <exception cref="S3Exception">The bucket's settings cannot be read.</exception>
    public static async Task<PolicyDocument?> FindAsync(ObjectStore store, string bucket, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> found = await store.GetBucketAsync(bucket, cancellationToken);
        if (found.Error == ObjectError.NoSuchBucket)
        {
            return null;
        }

        BucketModel model = (await store.GetBucketSettingsAsync(found.OrThrow(), cancellationToken)).OrThrow().Read(BucketModel.Read);
        return model.Problem is { } problem ? throw new S3Exception(problem) : model.Access?.Policy;
    }
}
