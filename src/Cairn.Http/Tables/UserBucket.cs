using Cairn.Objects.Buckets;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;

namespace Cairn.Http.Tables;

/// <summary>One user's S3 permissions on one bucket, for the duration of one request. Failures are S3Exceptions.</summary>
/// <param name="Store">The store that holds the bucket.</param>
/// <param name="Bucket">The bucket that the permissions apply to. Its ID is null if the bucket does not exist.</param>
/// <param name="MayList">Decides a listing of a prefix without a delimiter.</param>
/// <param name="MayRead">Decides a read of a key. Without the object's description, a permission that depends on it is denied.</param>
public sealed record UserBucket(
    ObjectStore Store, BucketRef Bucket, Func<string, bool> MayList, Func<string, ObjectDescription?, bool> MayRead)
{
    /// <summary>Runs PutObject as the user, given a key, a content type and the content.</summary>
    public required Func<string, string, Stream, CancellationToken, Task> PutAsync { get; init; }
}
