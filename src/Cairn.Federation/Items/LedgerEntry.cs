namespace Cairn.Federation.Items;

/// <summary>What a site keeps of one item beside the item itself. It stays when the item is removed.</summary>
/// <param name="Stamp">Of its last change.</param>
/// <param name="Fingerprint">What that change left; null: nothing.</param>
/// <param name="Pending">A change of another site that is being made here; null: none.</param>
internal sealed record LedgerEntry(ItemStamp Stamp, string? Fingerprint, ItemStamp? Pending);
