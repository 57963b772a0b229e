using System.Runtime.InteropServices;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>Operations on lists of notes that are sorted by ballot.</summary>
/// <remarks>Notes arrive nearly sorted. A tree, a hash table, or sorting for each query cost a small PUT 3 %.</remarks>
public static class OrderedNotes
{
    /// <summary>Merges two lists, keeping one note for each ballot.</summary>
    public static List<ChangeNote> Unite(List<ChangeNote> left, IReadOnlyList<ChangeNote> right)
    {
        // The lists mostly overlap. The spare capacity keeps the result from doubling into the large object heap.
        List<ChangeNote> both = new(Math.Max(left.Count, right.Count) * 5 / 4);
        for (int l = 0, r = 0; l < left.Count || r < right.Count;)
        {
            int order = l == left.Count ? 1 : r == right.Count ? -1 : left[l].Ballot.CompareTo(right[r].Ballot);

            // A drive that had missed a version cannot name its origin when it is removed.
            both.Add(order < 0 || (order == 0 && !right[r].HasOrigin) ? left[l] : right[r]);
            (l, r) = (order <= 0 ? l + 1 : l, order >= 0 ? r + 1 : r);
        }

        return both;
    }

    /// <returns>The index of the note or, if it is absent, the bitwise complement of its insertion point.</returns>
    internal static int Find(List<ChangeNote> notes, Ballot ballot) => notes.Count == 0 || notes[^1].Ballot < ballot
        ? ~notes.Count
        : CollectionsMarshal.AsSpan(notes).BinarySearch(new Wanted(ballot));

    /// <summary>Copies the first notes that follow a ballot.</summary>
    internal static List<ChangeNote> Take(List<ChangeNote> notes, Ballot after, int limit)
    {
        int place = Find(notes, after);
        int first = place < 0 ? ~place : place + 1;
        return notes.GetRange(first, Math.Min(limit, notes.Count - first));
    }

    private readonly record struct Wanted(Ballot Ballot) : IComparable<ChangeNote>
    {
        public int CompareTo(ChangeNote other) => Ballot.CompareTo(other.Ballot);
    }
}
