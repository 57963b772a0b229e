using Cairn.Tables.Catalog;

namespace Cairn.Tables.Log;

/// <summary>A table at one moment: its state, and the log as it was listed just before.</summary>
/// <remarks>
/// Gaps: a listing can pass a number just before it is put, and then meet the next one. A restore can also remove
/// objects that their writer has already continued from. An object that an earlier listing had tells the two apart:
/// its predecessors were put before this listing began, so those that are missing now will never come.
/// </remarks>
internal sealed class TableView
{
    /// <summary>Creates a view from objects that are known to be unflushed.</summary>
    public TableView(TableState state, IReadOnlyList<LogEntry> unfolded)
        : this(state, unfolded, [], static _ => true)
    {
    }

    public TableView(
        TableState state, IReadOnlyList<LogEntry> listed, IReadOnlyList<LogEntry> leftovers, Predicate<LogEntry> wasListedBefore)
    {
        State = state;
        Listed = listed;
        Leftovers = leftovers;
        Unfolded = ChooseUnfolded(state.Outline, leftovers.Count == 0 ? listed : listed.Except(leftovers), wasListedBefore);
    }

    public TableState State { get; }

    public IReadOnlyList<LogEntry> Listed { get; }

    /// <summary>Objects that were flushed before the table forgot their lane. Only a copy of the bucket has them.</summary>
    public IReadOnlyList<LogEntry> Leftovers { get; }

    /// <summary>For each lane, the objects behind those that are in the files, up to a gap that may still be filled.</summary>
    public IReadOnlyList<LogEntry> Unfolded { get; }

    /// <summary>Objects whose rows are in the files, according to the numbers of their lanes.</summary>
    public IEnumerable<LogEntry> Folded => Listed.Where(entry => entry.Number <= State.Folded.GetValueOrDefault(entry.Lane));

    /// <summary>Whether some objects wait behind a gap.</summary>
    public bool HasGap => Listed.Count > Unfolded.Count + Leftovers.Count + Folded.Count();

    /// <summary>Equal for views with the same rows. After a restore, a lane can reach a number again with other rows.</summary>
    public string Fingerprint => $"{State.Root.Metadata} "
        + string.Join(' ', Unfolded.GroupBy(entry => entry.Lane).Select(lane => $"{lane.Count()} {lane.Last().Identity}"));

    public static List<LogEntry> ChooseUnfolded(TableOutline table, IEnumerable<LogEntry> listed, Predicate<LogEntry> mayFollowGap)
    {
        List<LogEntry> unfolded = [];
        foreach (IGrouping<string, LogEntry> lane in listed.GroupBy(entry => entry.Lane))
        {
            long folded = table.Folded.GetValueOrDefault(lane.Key);
            long next = folded + 1;
            foreach (LogEntry entry in lane.SkipWhile(entry => entry.Number <= folded))
            {
                // A source reads the missing messages again, so the objects behind its gap would repeat them.
                if (entry.Number != next && (LogEntry.IsOfSource(lane.Key) || !mayFollowGap(entry)))
                {
                    break;
                }

                unfolded.Add(entry);
                next = entry.Number + 1;
            }
        }

        return unfolded;
    }
}
