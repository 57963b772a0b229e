namespace Cairn.Migration.Runs;

/// <summary>The work that the listings of both sides show, and the number of identities in the source.</summary>
public sealed record MigrationPlan(IReadOnlyList<BucketPlan> Buckets, int Users, int Groups, int Policies, int AccessKeys)
{
    public long VersionsToCopy => Buckets.Sum(bucket => bucket.VersionsToCopy);

    public long BytesToCopy => Buckets.Sum(bucket => bucket.BytesToCopy);
}
