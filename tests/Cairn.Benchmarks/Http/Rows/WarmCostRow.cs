namespace Cairn.Benchmarks.Http.Rows;

/// <summary>What a request costs this build against another one, when the runtime has stopped compiling either.</summary>
/// <remarks>
/// One node of each build is started once, with drives in memory. Both are under load at the same time, so that a busy machine slows
/// both alike. Without --against both nodes are this build, which shows the noise.
/// </remarks>
internal sealed record WarmCostRow(string Name, string Operation, bool IsLarge = false) : IHttpRow
{
    private const double Bar = 1.05;

    /// <summary>Two nodes share the processors, and so take longer to warm up than --warm-up says of one.</summary>
    private const int WarmUps = 4;

    public string Description => $"{Operation} {Size} from {Clients} clients, processor time of a warm node against the other build";

    private string Size => IsLarge ? "64MiB" : "4KiB";

    private int Clients => IsLarge ? 4 : 64;

    public async Task<IReadOnlyList<HttpFigure>> MeasureAsync(HttpSettings settings)
    {
        await using ServerProcess ours = await StartAsync(ServerProcess.Cairn);
        await using ServerProcess theirs = await StartAsync(settings.Against ?? ServerProcess.Cairn);
        List<double[]> pairs = [];
        for (int run = 0; run < WarmUps + settings.Runs; run++)
        {
            string duration = LoadGenerator.Seconds(run < WarmUps ? settings.WarmUpSeconds : settings.Seconds);
            string load = $"--op {Operation} --size {Size} --clients {Clients} --warmup 0s --duration {duration} {ChooseKeys(run)}";
            pairs.Add(await Task.WhenAll(MeasureAsync(ours, load), MeasureAsync(theirs, load)));
            Console.Error.WriteLine($"   {(run < WarmUps ? "warm-up" : "pair")}: {pairs[^1][0]:F1} us against {pairs[^1][1]:F1}");
        }

        pairs.RemoveRange(0, WarmUps);
        double ratio = Spread.Of(pairs.Select(pair => pair[0] / pair[1])).Median;
        (Spread measured, Spread limit) = (Spread.Of(pairs.Select(pair => pair[0])), Spread.Of(pairs.Select(pair => pair[1])));
        return [new HttpFigure(Name, Description, "us each", measured, limit, ratio, $"{Bar:F2}x", ratio <= Bar)];

        Task<ServerProcess> StartAsync(string program) =>
            ServerProcess.StartCairnAsync(ServerProcess.PickFolder(settings, isInMemory: true), program);
    }

    // Large objects are deleted after each run, because they would fill the memory.
    private string ChooseKeys(int run) => Operation == "put"
        ? $"--prefix {run}/{(IsLarge ? "" : " --keep")}"
        : $"--keep --objects {(IsLarge ? 8 : 10_000)}{(run == 0 ? "" : " --reuse")}";

    private static async Task<double> MeasureAsync(ServerProcess node, string load)
    {
        TimeSpan before = node.ReadProcessorTime();
        LoadReport report = await LoadGenerator.RunAsync(node, load);
        return (node.ReadProcessorTime() - before).TotalMicroseconds / report.Operations;
    }
}
