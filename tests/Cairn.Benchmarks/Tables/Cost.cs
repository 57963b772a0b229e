namespace Cairn.Benchmarks.Tables;

/// <summary>The elapsed time and the CPU time of some work.</summary>
internal readonly record struct Cost(double ElapsedMs, double ProcessorMs)
{
    /// <summary>Measures a request. The CPU time is that of the node and its workers, in steps of 10 ms.</summary>
    public static Task<Cost> MeasureAsync(TablesNode node, Func<Task> work) => MeasureAsync(node.Process.ReadFamilyProcessorTime, work);

    /// <summary>Measures work in this process.</summary>
    public static Task<Cost> MeasureAsync(Action work) => MeasureAsync(() => Environment.CpuUsage.TotalTime, () => Task.Run(work));

    public static Cost Sum(IEnumerable<Cost> costs) =>
        costs.Aggregate((sum, next) => new(sum.ElapsedMs + next.ElapsedMs, sum.ProcessorMs + next.ProcessorMs));

    public static void Report(string what, IReadOnlyList<(Cost Ours, Cost Limit)> pairs)
    {
        TablesArea.Report(what, "ms", [.. pairs.Select(pair => (pair.Ours.ElapsedMs, pair.Limit.ElapsedMs))]);
        TablesArea.Report("  CPU time", "ms", [.. pairs.Select(pair => (pair.Ours.ProcessorMs, pair.Limit.ProcessorMs))]);
    }

    public static async Task<Cost> MeasureAsync(Func<TimeSpan> readProcessorTime, Func<Task> work)
    {
        TimeSpan before = readProcessorTime();
        double elapsed = await TablesArea.TimeAsync(work);
        return new Cost(elapsed, (readProcessorTime() - before).TotalMilliseconds);
    }
}
