using Cairn.Tables.Catalog;

namespace Cairn.Tables.Log;

/// <summary>A table at one moment: its state, and the log as it was listed just before.</summary>
internal sealed class TableView
{
    public TableView(TableState state, IReadOnlyList<LogEntry> listed) =>
        (State, Listed, Unfolded) = (state, listed, ChooseUnfolded(state.Outline, listed));

    public TableState State { get; }

    public IReadOnlyList<LogEntry> Listed { get; }

    /// <summary>For each lane, the unbroken run of objects behind those that are in the files.</summary>
    public IReadOnlyList<LogEntry> Unfolded { get; }

    /// <summary>Objects whose rows are in the files.</summary>
    public IEnumerable<LogEntry> Folded => Listed.Where(entry => entry.Number <= State.Folded.GetValueOrDefault(entry.Lane));

    /// <summary>
    /// The first objects of lanes that the table does not know and that do not begin at 1. Either the table has forgotten an idle
    /// lane, or the listing has missed the objects before.
    /// </summary>
    public IEnumerable<LogEntry> LateStarts =>
        Listed.DistinctBy(entry => entry.Lane).Where(entry => entry.Number > 1 && !State.Folded.ContainsKey(entry.Lane));

    /// <summary>Equal for views with the same rows.</summary>
    public string Fingerprint => $"{State.Root.Metadata} "
        + string.Join(' ', Unfolded.GroupBy(entry => entry.Lane).Select(lane => $"{lane.Key}/{lane.Last().Number}"));

    public static List<LogEntry> ChooseUnfolded(TableOutline table, IEnumerable<LogEntry> listed)
    {
        List<LogEntry> unfolded = [];
        foreach (IGrouping<string, LogEntry> lane in listed.GroupBy(entry => entry.Lane))
        {
            // A listing can pass a number just before it is put, and then meet the next. What follows a gap has to wait.
            long next = table.Folded.TryGetValue(lane.Key, out long folded) ? folded + 1 : lane.First().Number;
            unfolded.AddRange(lane.SkipWhile(entry => entry.Number < next).TakeWhile((entry, index) => entry.Number == next + index));
        }

        return unfolded;
    }
}
