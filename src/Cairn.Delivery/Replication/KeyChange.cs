namespace Cairn.Delivery.Replication;

/// <summary>A key that may have to be brought to a target.</summary>
/// <param name="Key">Here.</param>
/// <param name="Versions">The ids of the versions that were written or changed.</param>
/// <param name="HasRemoval">A version of it was removed.</param>
public sealed record KeyChange(string Key, string[] Versions, bool HasRemoval)
{
    /// <summary>Why the last attempt failed; null: none did.</summary>
    public string? Error { get; init; }

    /// <summary>The time of the last removal that the change log reports, or null. A listing knows no such time.</summary>
    public DateTimeOffset? RemovedAt { get; init; }

    /// <summary>The time of the last write that the change log reports, or null. Earlier writes of the key precede it there.</summary>
    public DateTimeOffset? WrittenAt { get; init; }

    public KeyPurpose Purpose { get; init; }

    /// <summary>A comparison of the buckets has named the key, so a copy that seems complete must also be readable.</summary>
    public bool IsListed { get; init; }

    /// <summary>The time of the last write that the comparison has seen, or null. The change log reports all later ones.</summary>
    public DateTimeOffset? ListedWrite { get; init; }

    /// <summary>One change for all of a key.</summary>
    public static KeyChange Merge(IReadOnlyList<KeyChange> changes) => changes[^1] with
    {
        Versions = [.. changes.SelectMany(change => change.Versions).Distinct()],
        HasRemoval = changes.Any(change => change.HasRemoval),
        IsListed = changes.Any(change => change.IsListed),
        WrittenAt = changes.Max(change => change.WrittenAt),
        ListedWrite = changes.Max(change => change.ListedWrite),
        RemovedAt = changes.Max(change => change.RemovedAt),
    };

    /// <summary>Whether a write is known to be later than all that this change has seen, so that its own change is still to come.</summary>
    public bool Precedes(DateTimeOffset write) => write > ((DateTimeOffset?[])[WrittenAt, ListedWrite]).Max();
}
