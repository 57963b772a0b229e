using Cairn.Client.Admin;

namespace Cairn.Telemetry.History;

/// <summary>The past of one node in a fixed amount of memory: the older, the coarser.</summary>
/// <remarks>
/// Invariant: the time of a row decides its place in a ring, so a clock that jumps overwrites single rows and drops no others.
/// Concurrency: any caller.
/// </remarks>
public sealed class HistoryRings
{
    public const int SampleSeconds = 10;

    /// <summary>A drive that comes and goes must not fill the memory.</summary>
    private const int MostMarks = 100;

    /// <summary>Seconds of a row and of the ring: a little more than an hour, a day and 30 days. Each step divides the next.</summary>
    public static readonly (int Step, int Span)[] Shapes = [(SampleSeconds, 4_000), (240, 25 * 3_600), (1_200, 31 * 86_400)];

    private readonly Lock _gate = new();
    private readonly HistoryRow?[][] _rings = [.. Shapes.Select(shape => new HistoryRow?[shape.Span / shape.Step])];
    private MetricMark[] _marks = [];

    public void Add(HistoryRow sample)
    {
        lock (_gate)
        {
            for (int ring = 0; ring < _rings.Length; ring++)
            {
                Add(ring, sample);
            }
        }
    }

    public void Add(MetricMark mark)
    {
        lock (_gate)
        {
            _marks = [.. _marks.Append(mark).TakeLast(MostMarks)];
        }
    }

    public HistoryExcerpt Get(HistoryRange range)
    {
        // The coarsest ring that fits the step reaches back farthest.
        int ring = Array.FindLastIndex(Shapes, shape => range.Step % shape.Step == 0);
        lock (_gate)
        {
            IEnumerable<HistoryRow> rows = (_rings.ElementAtOrDefault(ring) ?? []).OfType<HistoryRow>()
                .Where(row => IsInside(row.Time))
                .OrderBy(row => row.Time)
                .GroupBy(row => row.Time / range.Step * range.Step)
                .Select(group => group.Aggregate((sum, row) => sum.Merge(row)) with { Time = group.Key });
            return new HistoryExcerpt([.. rows], [.. _marks.Where(mark => IsInside(mark.Time.ToUnixTimeSeconds()))]);
        }

        bool IsInside(long time) => time >= range.From && time < range.To;
    }

    public SavedHistory ToSaved(long number, string? version)
    {
        lock (_gate)
        {
            return new SavedHistory(number, [.. _rings.Select(ring => ring.OfType<HistoryRow>().ToArray())], _marks) { Version = version };
        }
    }

    public void Restore(SavedHistory saved)
    {
        lock (_gate)
        {
            _marks = saved.Marks;
            foreach ((int ring, HistoryRow[] rows) in saved.Rings.Take(_rings.Length).Index())
            {
                Array.ForEach(rows, row => Add(ring, row));
            }
        }
    }

    private void Add(int ring, HistoryRow row)
    {
        long number = Math.Max(0, row.Time) / Shapes[ring].Step;
        long time = number * Shapes[ring].Step;
        ref HistoryRow? place = ref _rings[ring][number % _rings[ring].Length];
        place = place?.Time == time ? place.Merge(row) : row with { Time = time };
    }
}
