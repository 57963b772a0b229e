using Cairn.Client.S3;

namespace Cairn.Delivery.Replication;

/// <summary>What a target reports about the place of a replica.</summary>
/// <param name="Found">The object there, or null.</param>
/// <param name="Source">The digest of the key that replicates to this place.</param>
internal sealed record TargetObject(S3ObjectDescription? Found, string Source)
{
    /// <summary>The mark of the object, from whichever source.</summary>
    public ReplicaMark? Mark { get; } = ReplicaMark.Parse(Found?.Metadata.GetValueOrDefault(ReplicaMark.Name));

    /// <summary>The mark of the object if it is a replica of this key, and otherwise null.</summary>
    public ReplicaMark? OwnMark => Mark?.Source == Source ? Mark : null;

    /// <summary>The object has a mark, and its ETag does not show that it was changed since.</summary>
    public bool IsWhole => Mark is not null && (Mark.ETag.Length == 0 || Found!.HasOpaqueETag || HasETag(Mark.ETag));

    public bool HasETag(string eTag) => eTag.Equals(Found?.ETag.Trim('"'), StringComparison.OrdinalIgnoreCase);
}
