using Cairn.Federation.Formats;
using Cairn.Objects.Buckets;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Items;

/// <summary>Keeps the history of an item's fields, and merges a later change of another site into the item.</summary>
/// <remarks>
/// Invariant: a field takes the value of a site that has seen all other changes of it. If neither site has, it takes the more
/// restrictive value. So a permission comes back only by a change that has seen its revocation.
/// </remarks>
internal static class ItemMerge
{
    /// <summary>The field that every item has while it exists. It lets a removal win against a concurrent edit.</summary>
    private const string Existence = "";

    /// <summary>Fingerprints by field, from which the next change of the item tells what it has changed.</summary>
    public static Dictionary<string, string>? ComputePrints(IItemFields? fields, SharedItem? item) => item is null
        ? null
        : fields?.Split(item.Sealed).ToDictionary(field => field.Key, field => SharedItem.Of(field.Value).Fingerprint);

    /// <summary>The history after a change that was made here.</summary>
    /// <param name="before">The entry until now; null for a new item.</param>
    /// <param name="prints">The fingerprints of the fields now; null if the item was removed.</param>
    /// <param name="stamp">The stamp of the change.</param>
    public static ItemHistory Note(LedgerEntry? before, IReadOnlyDictionary<string, string>? prints, ItemStamp stamp)
    {
        IEnumerable<string>? changed = before?.Prints is { } former && prints is not null
            ? former.Keys.Union(prints.Keys).Where(field => former.GetValueOrDefault(field) != prints.GetValueOrDefault(field))
            : null;
        return (before?.History ?? ItemHistory.Of(before?.Stamp ?? default)).Note(changed, stamp);
    }

    /// <summary>What a site makes of a change that is later than its own state.</summary>
    /// <returns>That change, or a new one just after it if this site knows more. The other sites then fetch the new one.</returns>
    public static ItemChange Merge(IItemFields? fields, ItemChange own, ItemChange later, ulong site)
    {
        ItemHistory known = own.History ?? ItemHistory.Of(own.Stamp);

        // An earlier release sends no history, and neither does a site that has refused a removal.
        if (fields is null || later.History is not { } history)
        {
            return later;
        }

        (Dictionary<string, string> ours, Dictionary<string, string> theirs) = (Split(fields, own.Content), Split(fields, later.Content));
        Dictionary<string, string> merged = new(StringComparer.Ordinal);
        foreach (string field in ours.Keys.Union(theirs.Keys))
        {
            (string? here, string? there) = (ours.GetValueOrDefault(field), theirs.GetValueOrDefault(field));
            bool isOursSeen = ItemHistory.Covers(history.VectorOf(field), known.VectorOf(field));
            bool isTheirsSeen = ItemHistory.Covers(known.VectorOf(field), history.VectorOf(field));
            string? value = here == there || (isOursSeen && !isTheirsSeen) || known.VectorOf(field).Count == 0 ? there
                : isTheirsSeen && !isOursSeen ? here
                : field == Existence ? null
                : fields.Restrict(field, here, there);
            if (value is not null)
            {
                merged[field] = value;
            }
        }

        bool isSame = merged.Count == theirs.Count && !merged.Except(theirs).Any();
        string? content = isSame ? later.Content : merged.Remove(Existence) || !fields.RemovalWins ? fields.Join(merged) : null;
        return content == later.Content && history.Covers(known)
            ? later
            : new ItemChange(later.Name, new ItemStamp(later.Stamp.Ticks + 1, site), content) { History = history.Join(known) };
    }

    private static Dictionary<string, string> Split(IItemFields fields, string? content)
    {
        Dictionary<string, string> values = content is null ? [] : fields.Split(content);
        if (content is not null && fields.RemovalWins)
        {
            values[Existence] = "";
        }

        return values;
    }
}
