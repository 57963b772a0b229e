using Cairn.Security.Policies.Acls;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Policies;

/// <summary>What a bucket says of who may use it. Made once whenever its settings change.</summary>
/// <param name="Owner">The account that the bucket belongs to.</param>
public sealed record BucketAccess(Account Owner)
{
    public PolicyDocument? Policy { get; init; }

    /// <summary>Null when the bucket owner owns all objects (BucketOwnerEnforced), and no list counts.</summary>
    public AccessControlList? Acl { get; init; }

    /// <summary>Whether a statement in the caller's own policies grants access only if it names the bucket.</summary>
    public bool IsClosed { get; init; }

    public PublicAccessBlock PublicAccessBlock { get; init; } = PublicAccessBlock.None;
}
