namespace Cairn.Federation.Formats;

/// <summary>What a site keeps of one item beside the item itself. It stays when the item is removed.</summary>
/// <param name="Stamp">Of its last change.</param>
/// <param name="Fingerprint">What that change left; null: nothing.</param>
/// <param name="Pending">A change of another site that is being made here; null: none.</param>
internal sealed record LedgerEntry(ItemStamp Stamp, string? Fingerprint, ItemStamp? Pending)
{
    /// <summary>As in ItemChange.</summary>
    public ItemHistory? History { get; init; }

    /// <summary>The fingerprints of the item's fields; null if it has none, or if it has not been read since it was put.</summary>
    public IReadOnlyDictionary<string, string>? Prints { get; init; }

    /// <summary>The incarnation of a bucket. It stays when the bucket is deleted.</summary>
    public BucketLife? Life { get; init; }

    /// <summary>The ID of a bucket at this site; null if it has not been read since it was put.</summary>
    public ulong? Instance { get; init; }
}
