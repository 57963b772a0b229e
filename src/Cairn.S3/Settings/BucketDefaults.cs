using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Versions;

namespace Cairn.S3.Settings;

/// <summary>What a bucket's settings ask of a write that does not come by S3.</summary>
public static class BucketDefaults
{
    /// <summary>Gives a put the default encryption and the quota of its bucket.</summary>
    /// <exception cref="InvalidDataException">This release cannot read the settings.</exception>
    public static PutRequest Apply(BucketSettings settings, PutRequest request)
    {
        BucketModel model = ReferenceEquals(settings, BucketSettings.None) ? BucketModel.None : settings.Read(BucketModel.Read);
        return model.Problem is { } problem
            ? throw new InvalidDataException(problem.Message)
            : request with { Encryption = model.Encryption ?? request.Encryption, Quota = new WriteQuota(model.Quota) };
    }
}
