using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>A request that a drive stop accepting values for a bucket, or start accepting them again.</summary>
/// <remarks>
/// Gate requests come from several nodes and may be delayed. Whatever the order in which they arrive, the request with
/// the highest attempt wins, and within one attempt the reopening wins over the closing.
/// </remarks>
/// <param name="Bucket">The bucket.</param>
/// <param name="Attempt">The number of the attempt to delete the bucket that sent this request. The bucket's record
/// counts the attempts.</param>
/// <param name="IsClosed">True if the drive must refuse new values. It still accepts tombstones.</param>
public readonly record struct BucketGate(BucketId Bucket, ulong Attempt, bool IsClosed)
{
    /// <summary>Whether this request precedes another request for the same bucket.</summary>
    public bool IsBefore(BucketGate other) =>
        Attempt < other.Attempt || (Attempt == other.Attempt && IsClosed && !other.IsClosed);
}
