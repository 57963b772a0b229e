namespace Cairn.Primitives.Inventory;

/// <summary>What one caller may see of the inventory and the journal of a bucket, below one prefix.</summary>
/// <param name="Listing">The keys that the caller may list.</param>
/// <param name="Metadata">The keys whose headers the caller may read.</param>
/// <param name="Tags">The keys whose tags the caller may read.</param>
/// <param name="HasAcls">Policies do not open the objects that belong to other accounts.</param>
/// <param name="Model">Null if the bucket does not exist or keeps no tables.</param>
public sealed record InventoryAccess(
    VersionedKeys Listing, VersionedKeys Metadata, VersionedKeys Tags, bool HasAcls, InventoryModel? Model);
