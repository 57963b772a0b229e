namespace Cairn.Delivery.Replication;

/// <summary>A bucket of another S3 server that an administrator has opened to the rules of one bucket.</summary>
/// <param name="Id">Drawn once; names its follower and its checkpoint.</param>
/// <param name="Bucket">The name of the bucket here.</param>
/// <param name="BucketId">A later bucket of the same name does not inherit the target.</param>
/// <param name="Endpoint">Scheme, host and port.</param>
/// <param name="TargetBucket">The bucket there.</param>
/// <param name="Region">Of signatures.</param>
/// <param name="AccessKey">At the target.</param>
/// <param name="Secret">Encrypted with the store key, for this id and endpoint alone.</param>
/// <param name="BytesPerSecond">0: no limit.</param>
/// <param name="Resyncs">How often somebody has asked to compare everything.</param>
public sealed record RemoteTarget(
    string Id,
    string Bucket,
    ulong BucketId,
    string Endpoint,
    string TargetBucket,
    string Region,
    string AccessKey,
    string Secret,
    long BytesPerSecond,
    int Resyncs)
{
    /// <summary>Requests go to BUCKET.HOST, and not to HOST/BUCKET.</summary>
    public bool IsVirtualHost { get; init; }

    /// <summary>The value of Resyncs after the last request to overwrite newer copies.</summary>
    public int OverwritingResync { get; init; }

    /// <summary>When the target was added. Release 0.4.0 did not record that.</summary>
    public DateTimeOffset Added { get; init; }

    public string Arn => $"arn:minio:replication::{Id}:{TargetBucket}";

    internal string Address => $"{Endpoint}/{TargetBucket}";

    /// <summary>Tools for AWS can only name the bucket.</summary>
    public bool IsNamedBy(ReplicationRule rule) => rule.Destination == Arn || rule.Destination == "arn:aws:s3:::" + TargetBucket;
}
