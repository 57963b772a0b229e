using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;

namespace Cairn.S3.Settings;

/// <summary>What a bucket's settings ask of a write that does not come by S3.</summary>
public static class BucketDefaults
{
    /// <summary>Gives a put the default encryption and all quotas of its bucket.</summary>
    /// <exception cref="InvalidDataException">This release cannot read the settings.</exception>
    public static async ValueTask<ObjectResult<PutRequest>> ApplyAsync(
        ObjectStore store, BucketDescription bucket, PutRequest request, CancellationToken cancellationToken)
    {
        ObjectResult<BucketSettings> settings = await store.GetBucketSettingsAsync(bucket, cancellationToken);
        if (!settings.IsOk)
        {
            return settings.Error;
        }

        BucketModel model = ReferenceEquals(settings.Value, BucketSettings.None) ? BucketModel.None : settings.Value.Read(BucketModel.Read);
        if (model.Problem is { } problem)
        {
            throw new InvalidDataException(problem.Message);
        }

        ObjectResult<WriteQuota> quota = await WriteQuotas.FindAsync(store, bucket, writer: null, cancellationToken);
        return quota.IsOk ? request with { Encryption = model.Encryption ?? request.Encryption, Quota = quota.Value } : quota.Error;
    }
}
