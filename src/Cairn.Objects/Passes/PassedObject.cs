using Cairn.Objects.Buckets;
using Cairn.Objects.Engine.Commit;

namespace Cairn.Objects.Passes;

/// <summary>An object with its versions; one that has very many comes in several runs.</summary>
/// <param name="Bucket">The bucket.</param>
/// <param name="Key">The object.</param>
/// <param name="Versions">At least one, delete markers included, newest first.</param>
internal sealed record PassedObject(BucketDescription Bucket, string Key, IReadOnlyList<RegisterValue> Versions)
{
    /// <summary>How many newer versions the object has that came in earlier runs. 0: the first of Versions is the current one.</summary>
    public long Newer { get; init; }

    /// <summary>When the version that came just before took its place; null for the current version.</summary>
    public DateTimeOffset? Replaced { get; init; }

    /// <summary>The time at which the pass visits the object.</summary>
    public DateTimeOffset Visited { get; init; }

    /// <summary>The object has older versions, which come in a later run.</summary>
    public bool IsCut { get; init; }
}
