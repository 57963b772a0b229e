using Cairn.Objects.Engine;
using Cairn.Objects.Store;
using Cairn.S3.Settings;
using Cairn.Security.Identities;
using Cairn.Security.Keys;

namespace Cairn.Hosting;

/// <summary>Connects the users and keys of a store to its bucket policies.</summary>
public static class StoreIdentities
{
    public static IdentityStore Create(
        ObjectStore store, StoreEnvironment environment, StoreKeyring keyring, string rootUser, S3Options options) =>
        new(store.Documents, environment, keyring, rootUser)
        {
            TablesBucket = options.TablesBucket,
            FindBucketPolicyAsync = (bucket, token) => StoredBucketPolicy.FindAsync(store, bucket, token),
        };
}
