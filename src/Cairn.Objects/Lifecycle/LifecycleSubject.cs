using Cairn.Objects.Layout;

namespace Cairn.Objects.Lifecycle;

/// <summary>What rules look at in a version.</summary>
public readonly record struct LifecycleSubject(string Key, DateTimeOffset Created)
{
    public bool IsDeleteMarker { get; init; }

    /// <summary>Bytes; 0 for a delete marker.</summary>
    public long Size { get; init; }

    public string StorageClass { get; init; } = StorageClasses.Standard;

    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>When the next version took its place; null: it is current.</summary>
    public DateTimeOffset? NoncurrentSince { get; init; }

    /// <summary>How many newer versions there are: for a noncurrent version at least the current one.</summary>
    public long Newer { get; init; }

    /// <summary>The object has older versions.</summary>
    public bool HasOlder { get; init; }
}
