using Cairn.Http.Errors;
using Cairn.Objects.Versions;
using Cairn.S3.Settings;
using Cairn.Security;
using Cairn.Security.Policies;
using Cairn.Security.Policies.Acls;

namespace Cairn.S3.Requests;

/// <summary>What an object itself says to the question who may use it.</summary>
/// <param name="Tags">Conditions of policies compare them.</param>
/// <param name="Acl">Its access control list; null where lists do not count.</param>
public sealed record StoredObject(IReadOnlyList<KeyValuePair<string, string>> Tags, AccessControlList? Acl)
{
    /// <summary>There is no such version, or no such bucket.</summary>
    public static StoredObject None { get; } = new([], null);

    /// <summary>There is no object of that name.</summary>
    public static StoredObject NoKey { get; } = new([], null);

    /// <param name="found">The version.</param>
    /// <param name="bucket">Its bucket.</param>
    /// <param name="options">Say whether lists count in buckets that do not say so themselves.</param>
    /// <exception cref="S3Exception">A newer release wrote the list.</exception>
    public static StoredObject Of(ObjectDescription found, BucketModel bucket, S3Options options) =>
        new(found.Tags, bucket.HasAcls(options)
            ? AclText.Read(found.Acl, bucket.FindOwner(found.Owner, options), bucket.Owner ?? Account.Store)
            : null);

    /// <summary>What a bucket says, in the form that lets the object's own list count.</summary>
    public BucketAccess? Open(BucketAccess? bucket)
    {
        if (Acl is null || bucket?.Acl is not null)
        {
            return bucket;
        }

        bucket ??= new BucketAccess(Account.Store);
        return bucket with { Acl = AclDocument.CreatePrivate(bucket.Owner) };
    }
}
