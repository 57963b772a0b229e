using System.Globalization;

namespace Cairn.TestSupport.Simulation;

/// <summary>Sums the excuses of many runs. Runs that fail or have a mutation are left out.</summary>
/// <remarks>Concurrency: runs on several threads add to it. The sums do not depend on their order.</remarks>
internal sealed class ExcuseTally
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Excuse, (long Total, long Max)> _uses = [];
    private long _runs;

    /// <summary>All runs of this process. It serves only the report, because it depends on the choice of tests.</summary>
    public static ExcuseTally OfProcess { get; } = new();

    /// <summary>The tally of the sweep that owns the current thread, if there is one.</summary>
    [field: ThreadStatic]
    public static ExcuseTally? OfSweep { get; set; }

    /// <summary>Adds the counts of one run.</summary>
    public void Add(IReadOnlyDictionary<Excuse, long> counts)
    {
        lock (_gate)
        {
            _runs++;
            foreach ((Excuse excuse, long count) in counts)
            {
                (long total, long max) = _uses.GetValueOrDefault(excuse);
                _uses[excuse] = (total + count, Math.Max(max, count));
            }
        }
    }

    /// <summary>Describes each excuse that the runs together have used too often. They must have ended.</summary>
    public IReadOnlyList<string> FindExcesses() =>
    [
        .. from excuse in Excuse.All
           let total = _uses.GetValueOrDefault(excuse).Total
           let bound = excuse.ComputeSweepBound(_runs)
           where total > bound
           select $"The excuse {excuse.Name} was used {total} times, but its bound for {_runs} runs is {bound}.",
    ];

    /// <summary>Writes one line for each excuse, including the unused ones. The runs must have ended.</summary>
    public void WriteCounts(TextWriter output)
    {
        foreach (Excuse excuse in Excuse.All)
        {
            (long total, long max) = _uses.GetValueOrDefault(excuse);
            double mean = (double)total / Math.Max(1, _runs);
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"Excused: {total,7} {excuse.Name} (max {max} of {excuse.MaxPerRun}, "
                + $"mean {mean:0.###} of {excuse.MaxMean}): {excuse.Reason}"));
        }
    }
}
