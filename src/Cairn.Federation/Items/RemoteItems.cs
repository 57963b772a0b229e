using Cairn.Federation.Formats;

namespace Cairn.Federation.Items;

/// <summary>What one exchange has learned about the items of another site.</summary>
internal sealed class RemoteItems
{
    /// <summary>The changes that are later than this site's, in the order of their names.</summary>
    public List<ItemChange> Later { get; } = [];

    /// <summary>The stamps of the other site's items, except for those whose content was requested in vain.</summary>
    public Dictionary<string, ItemStamp> Stamps { get; } = [];

    /// <summary>All identities of the other site, including removed ones, by name.</summary>
    public Dictionary<string, ItemChange> Identities { get; } = [];

    /// <summary>The items that say that the other site has a bucket, by name.</summary>
    public Dictionary<string, ItemChange> Buckets { get; } = [];

    /// <summary>The settings of those buckets that are not known to be the same as this site's, by name.</summary>
    public Dictionary<string, ItemChange> Settings { get; } = [];

    /// <summary>The identities that changed while they were fetched, and so may not fit the others.</summary>
    public HashSet<string> Unsettled { get; } = [];

    /// <summary>The sites that made the last change of any of the other site's items.</summary>
    public HashSet<ulong> Authors { get; } = [];
}
