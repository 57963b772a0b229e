using System.Globalization;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Rules;

/// <summary>A custom strategy: an order of writes, written as in SQL, such as "x-amz-meta-revision desc, size desc".</summary>
/// <remarks>
/// Purpose: sites agree only if each makes the same choice from the same writes. Code of the user's could throw, or differ between
/// sites; an order cannot. Ties go to the last write.
/// </remarks>
internal static class ConflictOrder
{
    /// <returns>Null: the text is no order.</returns>
    public static Comparison<SharedWrite>? TryParse(string text, Func<ulong, int> priorityOf)
    {
        List<Comparison<SharedWrite>> terms = [];
        foreach (string term in text.Split(','))
        {
            string[] words = term.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words is not ([_] or [_, "asc" or "desc"]) || CompareBy(words[0], priorityOf) is not { } compare)
            {
                return null;
            }

            terms.Add(words is [_, "desc"] ? (left, right) => compare(right, left) : compare);
        }

        terms.Add(static (left, right) => right.Id.Birth.CompareTo(left.Id.Birth));
        return (left, right) => terms.Select(compare => compare(left, right)).FirstOrDefault(order => order != 0);
    }

    private static Comparison<SharedWrite>? CompareBy(string field, Func<ulong, int> priorityOf) => field switch
    {
        "time" => static (left, right) => left.Id.Birth.CompareTo(right.Id.Birth),
        "size" => static (left, right) => left.Size.CompareTo(right.Size),
        "priority" => (left, right) => priorityOf(left.Id.Site).CompareTo(priorityOf(right.Id.Site)),
        _ when field.StartsWith("tag:", StringComparison.Ordinal) =>
            (left, right) => Compare(left.Tags, right.Tags, field["tag:".Length..], StringComparison.Ordinal),
        _ when field.StartsWith("x-amz-meta-", StringComparison.OrdinalIgnoreCase) =>
            (left, right) => Compare(left.Metadata, right.Metadata, field, StringComparison.OrdinalIgnoreCase),
        _ => null,
    };

    // What is missing comes first, then numbers by their value, then other text.
    private static int Compare(
        IReadOnlyList<KeyValuePair<string,
        string>> left, IReadOnlyList<KeyValuePair<string, string>> right, string name, StringComparison how)
    {
        ((int, decimal) rank, string? text) = Read(left);
        ((int, decimal) otherRank, string? otherText) = Read(right);
        return rank != otherRank ? rank.CompareTo(otherRank) : string.CompareOrdinal(text, otherText);

        ((int, decimal), string?) Read(IReadOnlyList<KeyValuePair<string, string>> pairs) =>
            pairs.FirstOrDefault(pair => pair.Key.Equals(name, how)).Value is not { } value ? ((0, 0), null)
            : decimal.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number) ? ((1, number), null)
            : ((2, 0), value);
    }
}
