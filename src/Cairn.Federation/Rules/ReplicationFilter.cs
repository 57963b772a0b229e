using Cairn.Objects.Sites;

namespace Cairn.Federation.Rules;

/// <summary>Which objects are sent to other sites. All conditions that are given must hold.</summary>
public sealed record ReplicationFilter
{
    public string? Prefix { get; init; }

    public string? Suffix { get; init; }

    /// <summary>The object has all of them.</summary>
    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>The object has all of these stored headers, such as content-type or x-amz-meta-team.</summary>
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    /// <summary>Bytes.</summary>
    public long? MinSize { get; init; }

    /// <summary>Bytes.</summary>
    public long? MaxSize { get; init; }

    public string? StorageClass { get; init; }

    public IReadOnlyList<ReplicationFilter>? And { get; init; }

    public IReadOnlyList<ReplicationFilter>? Or { get; init; }

    public ReplicationFilter? Not { get; init; }

    internal bool HasGaps => (And ?? []).Concat(Or ?? []).Any(part => part is null || part.HasGaps) || Not?.HasGaps == true;

    /// <summary>A delete marker has nothing but a key. It is sent unless the key rules it out.</summary>
    internal bool Passes(string key, SharedWrite write) => Judge(key, write) != false;

    /// <summary>Whether all versions of a key pass, or none.</summary>
    internal bool DependsOnlyOn(string key) => Judge(key, write: null) is not null;

    // Null: that cannot be told.
    private bool? Judge(string key, SharedWrite? write)
    {
        bool? verdict = key.StartsWith(Prefix ?? "", StringComparison.Ordinal) && key.EndsWith(Suffix ?? "", StringComparison.Ordinal);
        if (Tags is not null || Metadata is not null || MinSize is not null || MaxSize is not null || StorageClass is not null)
        {
            verdict &= write is null or { IsDeleteMarker: true } ? null : Fits(write);
        }

        verdict &= Not is null ? true : !Not.Judge(key, write);
        verdict &= Or is null ? true : Or.Aggregate((bool?)false, (any, part) => any | part.Judge(key, write));
        return (And ?? []).Aggregate(verdict, (all, part) => all & part.Judge(key, write));
    }

    private bool Fits(SharedWrite write) =>
        write.Size >= (MinSize ?? 0)
        && write.Size <= (MaxSize ?? long.MaxValue)
        && (StorageClass ?? write.StorageClass) == write.StorageClass
        && Tags?.All(write.Tags.Contains) != false
        && Metadata?.All(wanted => write.Metadata.Any(
            header => header.Key.Equals(wanted.Key, StringComparison.OrdinalIgnoreCase) && header.Value == wanted.Value)) != false;
}
