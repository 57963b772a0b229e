namespace Cairn.Objects.Lifecycle;

/// <summary>A rule by which objects of a bucket go by themselves, as S3 defines it. Immutable.</summary>
public sealed record LifecycleRule
{
    public required string Id { get; init; }

    public bool IsEnabled { get; init; } = true;

    /// <summary>Only keys that begin so.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>Only versions that have all of them.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>Only versions with more bytes.</summary>
    public long? SizeAbove { get; init; }

    /// <summary>Only versions with fewer bytes.</summary>
    public long? SizeBelow { get; init; }

    /// <summary>How many days after they were made current versions expire.</summary>
    public int? Days { get; init; }

    /// <summary>From when on current versions expire, whenever they were made.</summary>
    public DateTimeOffset? Date { get; init; }

    /// <summary>Delete markers go that have no older version behind them.</summary>
    public bool RemovesMarkers { get; init; }

    /// <summary>How many days after they were replaced noncurrent versions go.</summary>
    public int? NoncurrentDays { get; init; }

    /// <summary>How many noncurrent versions of an object stay in any case, the newest first.</summary>
    public int KeptNoncurrent { get; init; }

    /// <summary>How many days after their start unfinished uploads go.</summary>
    public int? UploadDays { get; init; }

    public IReadOnlyList<LifecycleTransition> Transitions { get; init; } = [];

    /// <summary>Whether the rule is about a version that is no delete marker.</summary>
    public bool Covers(string key, long size, IReadOnlyList<KeyValuePair<string, string>> tags) =>
        CoversKey(key)
        && !(size <= SizeAbove)
        && !(size >= SizeBelow)
        && (Tags.Count == 0 || Tags.All(tags.Contains));

    /// <summary>Whether the rule is about a delete marker or an upload, which have neither size nor tags.</summary>
    public bool CoversBare(string key) => CoversKey(key) && Tags.Count == 0 && SizeAbove is null && SizeBelow is null;

    /// <summary>When a current version expires by this rule; null: never.</summary>
    public DateTimeOffset? ExpiryOf(DateTimeOffset created, LifecycleDay day)
    {
        ArgumentNullException.ThrowIfNull(day);
        return Days is { } days ? day.EndOf(created, days) : Date;
    }

    private bool CoversKey(string key) => IsEnabled && key.StartsWith(Prefix, StringComparison.Ordinal);
}
