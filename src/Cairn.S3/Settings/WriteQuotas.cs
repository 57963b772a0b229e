using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Security;
using Cairn.Security.Identities;
using Cairn.Security.Limits;

namespace Cairn.S3.Settings;

/// <summary>Derives the quotas of a write from its bucket, the bucket's account and the writer's access key.</summary>
public static class WriteQuotas
{
    /// <summary>Looks up the quotas, usually in memory. The writer is null if the store itself writes.</summary>
    public static async ValueTask<ObjectResult<WriteQuota>> FindAsync(
        ObjectStore store, BucketDescription bucket, Signer? writer, CancellationToken cancellationToken)
    {
        ObjectResult<BucketSettings> settings = await store.GetBucketSettingsAsync(bucket, cancellationToken);
        if (!settings.IsOk)
        {
            return settings.Error;
        }

        ObjectResult<LimitRecord> owner = await StoredLimits.FindAsync(store.Documents, Account.Of(bucket.Owner), cancellationToken);
        return owner.IsOk ? Combine(BucketQuota.Read(settings.Value), owner.Value.StoredBytes, writer) : owner.Error;
    }

    /// <summary>The same for an S3 request, which has already loaded its bucket and the limits of the bucket's account.</summary>
    internal static WriteQuota Combine(long bucketBytes, long accountBytes, Signer? writer) =>
        new(bucketBytes, accountBytes, writer?.Limits is [{ Scope: LimitScope.Key } key, ..] ? key.Limits.StoredBytes : 0);
}
