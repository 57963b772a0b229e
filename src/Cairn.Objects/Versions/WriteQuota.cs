namespace Cairn.Objects.Versions;

/// <summary>The quotas that a write must fit into. A value of 0 means no quota.</summary>
/// <param name="BucketBytes">The most that the bucket may hold.</param>
/// <param name="AccountBytes">The most that all buckets of the bucket's account may hold together.</param>
/// <param name="KeyBytes">The size up to which the writer's access key may fill the bucket.</param>
public readonly record struct WriteQuota(long BucketBytes, long AccountBytes, long KeyBytes)
{
    public bool IsSet => BucketBytes > 0 || AccountBytes > 0 || KeyBytes > 0;

    /// <summary>The parts of uploads count too, so the writer's next part could be refused while those of an ended one exist.</summary>
    internal bool CountsParts => AccountBytes > 0 || KeyBytes > 0;
}
