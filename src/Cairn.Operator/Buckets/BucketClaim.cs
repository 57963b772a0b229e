using Cairn.Operator.Connections;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Buckets;

/// <summary>Decides whether a resource may own a bucket.</summary>
/// <param name="Bucket">The name in the store.</param>
/// <param name="Resource">The resource that claims it.</param>
/// <param name="Uid">The UID of that resource.</param>
/// <param name="Adopts">Whether the resource asks for a bucket that exists.</param>
/// <param name="HasOwned">Whether the resource has owned the bucket before.</param>
internal sealed record BucketClaim(string Bucket, ResourceKey Resource, string Uid, bool Adopts, bool HasOwned)
{
    /// <summary>The ID of the resource's Kubernetes cluster.</summary>
    public string Cluster { get; init; } = "";

    public Dictionary<string, string> Tags =>
        new() { [BucketTags.Owner] = Owner, [BucketTags.Uid] = Uid, [BucketTags.Cluster] = Cluster };

    private string Owner => $"{Resource.Namespace}/{Resource.Name}";

    public bool Holds(Dictionary<string, string>? tags) => tags?.GetValueOrDefault(BucketTags.Uid) == Uid;

    /// <summary>Checks a claim that is not held yet. No message reveals the other owner.</summary>
    /// <param name="tags">The tags of the bucket, or null if it does not exist.</param>
    /// <param name="access">What the resource's namespace may do.</param>
    public void Check(Dictionary<string, string>? tags, NamespaceAccess access)
    {
        if (tags is null)
        {
            Require(access.MayCreate(Bucket), "create");
            return;
        }

        // A resource that was restored in another cluster has its old name and a new UID. It takes over only once, so
        // that two clusters with the same manifests do not take the bucket from each other forever.
        string? owner = tags.GetValueOrDefault(BucketTags.Owner);
        bool isHeld = tags.ContainsKey(BucketTags.Uid);
        if (isHeld && (owner != Owner || HasOwned))
        {
            throw new ResourceException("BucketTaken", $"spec.bucketName: Another Bucket resource owns {Bucket}. Choose another name.");
        }

        if (!isHeld && owner == Owner)
        {
            return;
        }

        if (!Adopts)
        {
            throw new ResourceException(
                "BucketExists", $"spec.adopt: The bucket {Bucket} exists. Set this field to take it over and replace its settings.");
        }

        bool isForeign = owner is not null && owner.Split('/')[0] != Resource.Namespace;
        Require(isForeign ? access.MayAdoptByExactName(Bucket) : access.MayAdopt(Bucket), "adopt");
    }

    public ResourceException Forbid(string verb) => new(
        "Forbidden",
        $"spec.bucketName: The namespace {Resource.Namespace} may not {verb} the bucket {Bucket}. "
        + "The store's owner can allow that in the store's spec.access.");

    private void Require(bool isAllowed, string verb)
    {
        if (!isAllowed)
        {
            throw Forbid(verb);
        }
    }
}
