namespace Cairn.Federation.Formats;

/// <summary>The incarnation of a bucket, which tells it from other buckets of its name.</summary>
/// <param name="Id">Drawn where the bucket was created. It is 0 for a bucket that a release before 0.5.0 has recorded.</param>
/// <param name="Merged">Namesakes that had equal settings, and are the same bucket since.</param>
/// <param name="Replaced">Predecessors that were deleted before this one was created.</param>
/// <param name="Overruled">Namesakes whose settings an administrator has rejected in favor of this one's.</param>
internal sealed record BucketLife(ulong Id, ulong[] Merged, ulong[] Replaced, ulong[] Overruled)
{
    /// <summary>A site that is further behind gets a clash, which is safe.</summary>
    private const int MostRemembered = 16;

    public static BucketLife Unknown { get; } = new(0, [], [], []);

    private IEnumerable<ulong> Ids => Merged.Append(Id);

    /// <summary>Returns the incarnation of a bucket that was created here, after another one or none.</summary>
    public static BucketLife Begin(ulong id, BucketLife? before) => new(id, [], Join(before?.Replaced ?? [], before?.Ids ?? []), []);

    public bool IsSame(BucketLife other) => Ids.Intersect(other.Ids).Any();

    public bool Replaces(BucketLife other) => Replaced.Contains(other.Id);

    public bool Overrules(BucketLife other) => Overruled.Contains(other.Id);

    public BucketLife Merge(BucketLife other) => this with { Merged = Join(Merged, other.Ids) };

    public BucketLife Overrule(BucketLife other) => this with { Overruled = Join(Overruled.Union(other.Overruled), other.Ids) };

    private static ulong[] Join(IEnumerable<ulong> older, IEnumerable<ulong> newer) => [.. older.Union(newer).TakeLast(MostRemembered)];
}
