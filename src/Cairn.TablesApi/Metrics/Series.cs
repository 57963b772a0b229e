using System.Collections.Concurrent;
using Cairn.Telemetry.Metrics;

namespace Cairn.TablesApi.Metrics;

/// <summary>A counter or a histogram of durations with up to three labels. The caller bounds the values of the labels.</summary>
/// <remarks>Concurrency: any thread; counting takes no lock.</remarks>
internal sealed class Series(string name, MetricKind kind, string help, params string[] labels)
{
    // A counter has one cell. A histogram has the sum in ticks there, and then its classes.
    private readonly ConcurrentDictionary<(string, string, string), long[]> _cells = new();

    public MetricFamily Family { get; } = new(name, kind, help);

    public IReadOnlyList<string> Labels => labels;

    /// <summary>What a counter has counted, or the ticks of a histogram, under all labels.</summary>
    public long Total => _cells.Values.Sum(cells => cells[0]);

    /// <summary>How many durations a histogram has.</summary>
    public long Count => _cells.Values.Sum(cells => cells.Skip(1).Sum());

    public void Add(long amount, string first = "", string second = "", string third = "") =>
        Interlocked.Add(ref CellsOf((first, second, third))[0], amount);

    public void Add(TimeSpan duration, string first = "", string second = "")
    {
        long[] cells = CellsOf((first, second, ""));
        Interlocked.Add(ref cells[0], duration.Ticks);
        Interlocked.Increment(ref cells[1 + DurationBounds.Find(duration)]);
    }

    /// <summary>Returns a copy in which all values of one label are added up under a single value.</summary>
    public Series Merge(string label, string value)
    {
        Series merged = new(Family.Name, kind, Family.Help, labels);
        int place = Array.IndexOf(labels, label);
        foreach (((string first, string second, string third), long[] cells) in _cells)
        {
            long[] sums = merged.CellsOf((place == 0 ? value : first, place == 1 ? value : second, place == 2 ? value : third));
            for (int index = 0; index < cells.Length; index++)
            {
                sums[index] += cells[index];
            }
        }

        return merged;
    }

    public void Write(MetricWriter writer)
    {
        writer.Begin(Family);
        if (labels.Length == 0)
        {
            CellsOf(("", "", ""));
        }

        foreach (((string first, string second, string third), long[] cells) in _cells.ToArray().OrderBy(pair => pair.Key))
        {
            (string, string)[] pairs = [.. labels.Zip([first, second, third])];
            if (kind == MetricKind.Histogram)
            {
                writer.Add(new HistogramReading(cells[1..], TimeSpan.FromTicks(cells[0]).TotalSeconds), pairs);
            }
            else
            {
                writer.Add(cells[0], pairs);
            }
        }
    }

    private long[] CellsOf((string, string, string) key) =>
        _cells.GetOrAdd(key, static (_, count) => new long[count], kind == MetricKind.Histogram ? 1 + DurationBounds.Count : 1);
}
