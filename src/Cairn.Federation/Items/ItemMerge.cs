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

    /// <summary>The field that changes only when an item is replaced by another one of the same name.</summary>
    private const string Created = "created";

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
            && former.GetValueOrDefault(Created) == prints.GetValueOrDefault(Created)
            ? former.Keys.Union(prints.Keys).Where(field => former.GetValueOrDefault(field) != prints.GetValueOrDefault(field))
            : null;
        return (before?.History ?? ItemHistory.Of(before?.Stamp ?? default)).Note(changed, stamp);
    }

    /// <summary>What a site makes of a change that is later than its own state.</summary>
    /// <returns>That change, or a new one just after it if this site knows more. The other sites then fetch the new one.</returns>
    public static ItemChange Merge(IItemFields? fields, ItemChange own, ItemChange later, ulong site)
    {
        ItemHistory known = own.History ?? ItemHistory.Of(own.Stamp);

        // An item that an early release stored has no history, and neither has one whose removal a site has refused.
        if (fields is null || later.History is not { } history)
        {
            return later;
        }

        (Dictionary<string, string> ours, Dictionary<string, string> theirs) = (Split(fields, own.Content), Split(fields, later.Content));

        // A change to a removed item, such as a new secret, must not pass to its successor.
        bool isSuccessor = ours.GetValueOrDefault(Created) != theirs.GetValueOrDefault(Created)
            && ItemHistory.Covers(known.VectorOf(Created), history.VectorOf(Created));
        Dictionary<string, string> merged = new(StringComparer.Ordinal);
        foreach (string field in ours.Keys.Union(theirs.Keys))
        {
            (string? here, string? there) = (ours.GetValueOrDefault(field), theirs.GetValueOrDefault(field));
            bool isOursSeen = ItemHistory.Covers(history.VectorOf(field), known.VectorOf(field));
            bool isTheirsSeen = ItemHistory.Covers(known.VectorOf(field), history.VectorOf(field));

            // A field that is missing although nobody has changed it was dropped by a release that does not know it.
            bool isUnchanged = known.VectorOf(field).Count == 0 && there is not null;
            string? value = here == there || (isOursSeen && !isTheirsSeen) || isUnchanged ? there
                : isTheirsSeen && !isOursSeen ? here
                : field == Existence ? null
                : isSuccessor ? fields.Restrict(field, there, here)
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

    /// <summary>Returns a change that keeps this site's content, and replaces the other site's as a whole.</summary>
    public static ItemChange Overrule(ItemChange own, ItemChange other, ulong site)
    {
        ItemStamp stamp = new(Math.Max(own.Stamp.Ticks, other.Stamp.Ticks) + 1, site);
        ItemHistory both = (own.History ?? ItemHistory.None).Join(other.History ?? ItemHistory.None);
        return own with { Stamp = stamp, History = both.Note(
            null, own.Stamp).Note(null, other.Stamp).Note(null, stamp) };
    }

    /// <summary>Whether an item was removed, created or chosen by a site that had seen another change.</summary>
    public static bool Overrules(ItemChange change, ItemChange other) =>
        change.History is { } history && history.Whole.GetValueOrDefault(other.Stamp.Site) >= other.Stamp.Ticks
        && !ItemHistory.Covers((other.History ?? ItemHistory.Of(other.Stamp)).Whole, history.Whole);

    /// <summary>Whether neither of two different items of one name is known to be the successor of the other.</summary>
    public static bool AreCreatedApart(ItemChange own, ItemChange other)
    {
        // A change that an early release stored has no history. If it is the later one, it replaces the item.
        if (own is { History: null, Stamp.Ticks: > ItemStamp.BeforeJoining }
            || other is { History: null, Stamp.Ticks: > ItemStamp.BeforeJoining })
        {
            return false;
        }

        IReadOnlyDictionary<ulong, long> ours = (own.History ?? ItemHistory.None).VectorOf(Created);
        IReadOnlyDictionary<ulong, long> theirs = (other.History ?? ItemHistory.None).VectorOf(Created);
        return ItemHistory.Covers(ours, theirs) == ItemHistory.Covers(theirs, ours);
    }

    /// <summary>Returns a content that permits no more than either of two, or null if the first already does.</summary>
    public static string? Restrict(IItemFields fields, string own, string other)
    {
        Dictionary<string, string> ours = fields.Split(own);
        Dictionary<string, string> theirs = fields.Split(other);
        Dictionary<string, string> common = new(StringComparer.Ordinal);
        foreach (string field in ours.Keys.Union(theirs.Keys))
        {
            string? here = ours.GetValueOrDefault(field);
            string? there = theirs.GetValueOrDefault(field);
            if ((here == there ? here : fields.Restrict(field, here, there)) is { } value)
            {
                common[field] = value;
            }
        }

        string? content = fields.Join(common);
        return content == fields.Join(ours) ? null : content;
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
