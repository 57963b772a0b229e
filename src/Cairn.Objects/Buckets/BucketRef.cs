using Cairn.Primitives.Ids;

namespace Cairn.Objects.Buckets;

/// <summary>Names the bucket of an operation.</summary>
/// <param name="Name">The name of the bucket.</param>
/// <param name="Id">If it is set, a later bucket of the same name does not count, and the operation ends in NoSuchBucket.</param>
public readonly record struct BucketRef(string Name, BucketId? Id)
{
    public static implicit operator BucketRef(string name) => new(name, null);

    public bool Matches(BucketId id) => Id is null || Id == id;
}
