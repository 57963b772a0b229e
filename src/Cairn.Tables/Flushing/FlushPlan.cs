using Cairn.Tables.Log;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Flushing;

/// <summary>Chooses the log objects of one flush.</summary>
internal static class FlushPlan
{
    public const long FlushBytes = 128 << 20;

    /// <summary>The oldest objects that one job of a worker can take, but at least one, and of each lane an unbroken run.</summary>
    /// <param name="view">The table.</param>
    /// <param name="objects">Its unfolded objects.</param>
    /// <param name="cut">Objects that were written later are left.</param>
    /// <param name="parts">Scales the job to the memory.</param>
    public static List<(LogEntry Entry, LogObject Rows)> Choose(TableView view, List<LogObject> objects, long cut, TableEnvironment parts)
    {
        // A clock can go back, and a lane's order must not.
        Dictionary<string, long> reached = [];
        (LogEntry Entry, LogObject Rows, long Time)[] ordered = [.. view.Unfolded
            .Zip(objects,
                (entry, rows) => (entry, rows, reached[entry.Lane] = Math.Max(rows.Written, reached.GetValueOrDefault(entry.Lane))))
            .OrderBy(item => item.Item3)];
        List<(LogEntry, LogObject)> chosen = [];
        HashSet<string> columns = [.. view.State.Metadata.Columns.Select(column => column.Name)];
        (long maxBytes, long maxCells) = (parts.ScaleJob(FlushBytes), parts.ScaleJob(TableLimits.JobCells));
        (long size, long count, long days) = (0, 0, 0);
        foreach ((LogEntry entry, LogObject rows, _) in ordered.TakeWhile(item => item.Time <= cut))
        {
            LogHeader header = rows.Header;
            columns.UnionWith(header.Kinds.Keys);
            (size, count) = (size + header.SizeBytes, count + header.Rows);
            days += Math.Min(header.Rows, TimeText.ToDay(header.Newest) - (long)TimeText.ToDay(header.Oldest) + 1);
            if (chosen.Count > 0 && (size > maxBytes || count * columns.Count > maxCells || days > TableLimits.JobDays))
            {
                break;
            }

            chosen.Add((entry, rows));
        }

        return chosen;
    }
}
