using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>Names one version of one object on all sites. Buckets go by name, since each site gives them ids of its own.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Key">The object.</param>
/// <param name="Slot">The version; the null version for a bucket without versions.</param>
public readonly record struct SlotName(string Bucket, string Key, VersionId Slot)
{
    public override string ToString() => Slot.IsNull ? $"{Bucket}/{Key}" : $"{Bucket}/{Key} (version {Slot})";
}
