namespace Cairn.Benchmarks.Scale;

/// <summary>Prints the figures of all sizes as a Markdown table.</summary>
internal static class ScaleReport
{
    public static void Write(ScaleOptions options, IReadOnlyList<ScaleResult> results)
    {
        string code = options.JitSeconds > 0 ? $"recompiled for {options.JitSeconds} s" : "never recompiled";
        Console.WriteLine($"Drives of a node, in memory: {options.DrivesPerNode}. Code: 2+2. Program: {code}.");
        Console.WriteLine($"A cell has the figures for stores of {Join(result => $"{result.Nodes}")} nodes.\n");
        Console.WriteLine("| Request | Load of a node | CPU time, ms | Growth | With idle cost | Messages | KiB |");
        Console.WriteLine("|---|---|---|---|---|---|---|");
        foreach ((int index, ScaleRow row) in ScaleRow.All.Index())
        {
            WriteRow(row.Name, row.Load, result => result.Rows[index].Net, result => result.Rows[index].Gross);
        }

        WriteRow("An idle node, 1 s", "none", result => result.Idle, result => result.Idle);

        void WriteRow(string name, string load, Func<ScaleResult, ScaleCost> net, Func<ScaleResult, ScaleCost> gross) =>
            Console.WriteLine($"| {name} | {load} | {Join(result => $"{net(result).CpuMs:G3}")} "
                + $"| {Growth(net):F2}x | {Growth(gross):F2}x | {Join(result => $"{net(result).Messages:F1}")} "
                + $"| {Join(result => $"{net(result).Bytes / 1024:F1}")} |");

        double Growth(Func<ScaleResult, ScaleCost> cost) => cost(results[^1]).CpuMs / cost(results[0]).CpuMs;

        string Join(Func<ScaleResult, string> format) => string.Join(" / ", results.Select(format));
    }
}
