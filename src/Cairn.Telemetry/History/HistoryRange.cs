namespace Cairn.Telemetry.History;

/// <summary>The intervals that a chart shows. Times are seconds since 1970.</summary>
/// <param name="From">The start of the first interval: a multiple of the step.</param>
/// <param name="To">No interval starts here or later.</param>
/// <param name="Step">The length of an interval in seconds.</param>
public sealed record HistoryRange(long From, long To, int Step)
{
    /// <summary>About one for each pixel of a chart.</summary>
    public const int MostPoints = 360;

    /// <summary>Chooses the finest step that is kept for the whole time, and cuts off what nobody has.</summary>
    public static HistoryRange Plan(long from, long to, long now)
    {
        // Nodes sample at the end of an interval. The newest interval would lack those that are a moment late.
        const int Lateness = 2;
        long newest = (now - Lateness) / HistoryRings.SampleSeconds * HistoryRings.SampleSeconds;
        from = Math.Clamp(from, now - HistoryRings.Shapes[^1].Span, newest);
        to = Math.Clamp(to, from, newest);
        int kept = HistoryRings.Shapes.First(shape => now - from <= shape.Span).Step;
        int step = kept * (int)Math.Max(1, Math.Ceiling((double)(to - from) / kept / MostPoints));
        return new HistoryRange(from / step * step, to, step);
    }

    public IEnumerable<long> ListTimes()
    {
        for (long time = From; time < To; time += Step)
        {
            yield return time;
        }
    }
}
