using Cairn.Objects.Buckets;

namespace Cairn.Objects.Sites;

/// <summary>Small things that all sites share, such as the settings of buckets, or users.</summary>
/// <remarks>Failure: IOException where too few drives answer. Concurrency: one caller on each node.</remarks>
public interface ISharedItems
{
    /// <summary>Begins the names of all these items; ends with a slash. Items are put in the order of their names.</summary>
    string Prefix { get; }

    /// <summary>How concurrent changes of an item are merged; null if the later one wins as a whole.</summary>
    IItemFields? FindFields(string name) => null;

    /// <summary>All items as they are on the drives, by their whole names.</summary>
    ValueTask<IReadOnlyDictionary<string, SharedItem>> ReadAsync(CancellationToken cancellationToken);

    /// <summary>Whether the last read could not determine an item. Its absence then is not a deletion.</summary>
    bool IsUnknown(string name) => false;

    /// <summary>Gives an item the content that it has at another site, if it is still as it was read.</summary>
    /// <param name="name">Of the item.</param>
    /// <param name="content">Null removes it.</param>
    /// <param name="seen">The fingerprint that it had; null: it was not there.</param>
    /// <param name="cancellationToken">It may or may not have changed.</param>
    /// <returns>With Done or Partial, the fingerprint that it has now; null when it is gone.</returns>
    ValueTask<(ItemOutcome Outcome, string? Fingerprint)> PutAsync(
        string name, string? content, string? seen, CancellationToken cancellationToken);
}
