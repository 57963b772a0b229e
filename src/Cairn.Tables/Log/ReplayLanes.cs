using System.Globalization;

namespace Cairn.Tables.Log;

/// <summary>Lets a producer send again the batches that a restore has removed.</summary>
/// <remarks>
/// Purpose: the number of a lane never falls, because a flush may still be deleting its objects, and a producer that
/// sends nothing again must be able to continue. Each removed range of batches gets a lane of its own instead.
/// Format: the lane p-NAME.LAST.MARK takes the batches after its flushed number, up to LAST.
/// Invariant: the ranges of a producer do not overlap, and end at or before the flushed number of its own lane.
/// </remarks>
internal static class ReplayLanes
{
    // The end of an ID is its random part.
    private const int MarkLength = 12;

    public static bool IsReplay(string lane) => FindLast(lane) is not null;

    /// <summary>Returns the entry under which a producer's batch belongs in the log.</summary>
    public static LogEntry Route(LogEntry batch, IReadOnlyDictionary<string, long> folded)
    {
        if (batch.Number > folded.GetValueOrDefault(batch.Lane))
        {
            return batch;
        }

        string prefix = batch.Lane + ".";
        string? replay = folded.Keys.FirstOrDefault(lane =>
            lane.StartsWith(prefix, StringComparison.Ordinal) && folded[lane] < batch.Number && batch.Number <= FindLast(lane));
        return batch with { Lane = replay ?? batch.Lane };
    }

    /// <summary>Returns the flushed numbers for a table that goes back to the rows of a backup.</summary>
    /// <param name="folded">The flushed numbers of the table now.</param>
    /// <param name="saved">The flushed numbers in the backup.</param>
    /// <param name="restoreId">A new ID.</param>
    public static Dictionary<string, long> Open(
        IReadOnlyDictionary<string, long> folded, IReadOnlyDictionary<string, long> saved, string restoreId)
    {
        // The ranges of earlier restores end here.
        Dictionary<string, long> lanes = folded.ToDictionary(lane => lane.Key, lane => FindLast(lane.Key) ?? lane.Value);
        foreach ((string lane, long number) in folded.Where(lane => LogEntry.IsOfProducer(lane.Key) && !IsReplay(lane.Key)))
        {
            Add(lane, Continues(lane) ? saved[lane] : 0, number);
        }

        foreach ((string lane, long number) in saved)
        {
            if (FindLast(lane) is { } last && Continues(OwnerOf(lane)))
            {
                Add(OwnerOf(lane), number, last);
            }
        }

        return lanes;

        // A lower number means that the table forgot the producer, and another one has used the name since.
        bool Continues(string lane) => saved.TryGetValue(lane, out long then) && then <= folded.GetValueOrDefault(lane);

        void Add(string lane, long after, long last)
        {
            if (after < last)
            {
                lanes[NameOf(lane, last, restoreId)] = after;
            }
        }
    }

    /// <summary>Adds a lane for the batches that a flush skips, because a restore of the bucket has removed them.</summary>
    public static void OpenGap(Dictionary<string, long> folded, LogEntry next, Func<string> newId)
    {
        long after = folded.GetValueOrDefault(next.Lane);
        if (LogEntry.IsOfProducer(next.Lane) && next.Number > after + 1)
        {
            folded[NameOf(OwnerOf(next.Lane), next.Number - 1, newId())] = after;
        }
    }

    /// <summary>Puts back the lanes that were left out as idle, although their producer is active in another lane.</summary>
    public static void KeepTogether(IReadOnlyDictionary<string, long> folded, Dictionary<string, long> kept)
    {
        HashSet<string> active = [.. kept.Keys.Select(OwnerOf)];
        foreach ((string lane, long number) in folded)
        {
            if (number != FindLast(lane) && active.Contains(OwnerOf(lane)))
            {
                kept.TryAdd(lane, number);
            }
        }
    }

    private static string NameOf(string owner, long last, string id) =>
        string.Create(CultureInfo.InvariantCulture, $"{owner}.{last}.{id[^MarkLength..]}");

    private static string OwnerOf(string lane) => IsReplay(lane) ? lane.Split('.')[0] : lane;

    private static long? FindLast(string lane) =>
        LogEntry.IsOfProducer(lane) && lane.Split('.') is [_, var digits, _]
        && long.TryParse(digits, CultureInfo.InvariantCulture, out long last)
            ? last
            : null;
}
