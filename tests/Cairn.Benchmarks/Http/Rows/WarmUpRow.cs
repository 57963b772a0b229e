namespace Cairn.Benchmarks.Http.Rows;

/// <summary>The rate of small requests in seconds 2 to 10 after a start, against the rate of the same node once it is warm.</summary>
/// <remarks>
/// Each measurement starts a new client, so the client's own warm-up slows both sides alike. The drives are in memory, because a
/// disk would limit the PUTs of both sides to the same rate.
/// </remarks>
internal sealed record WarmUpRow(string Name, string Operation) : IHttpRow
{
    private const double Bar = 0.8;
    private const int MeasuredSeconds = 10;

    public string Description => $"{Operation} 4KiB in seconds 2 to {MeasuredSeconds} after a start, against the warm node";

    public async Task<IReadOnlyList<HttpFigure>> MeasureAsync(HttpSettings settings)
    {
        List<(double Cold, double Warm)> runs = [];
        for (int run = 0; run < settings.Runs; run++)
        {
            await using ServerProcess node = await ServerProcess.StartCairnAsync(ServerProcess.PickFolder(settings, isInMemory: true));
            double cold = await MeasureRateAsync(node, "cold");
            await LoadAsync(node, "warming", settings.WarmUpSeconds);
            runs.Add((cold, await MeasureRateAsync(node, "warm")));
            await Console.Error.WriteLineAsync($"   {cold:F0} against {runs[^1].Warm:F0} op/s");
        }

        double ratio = Spread.Of(runs.Select(run => run.Cold / run.Warm)).Median;
        (Spread first, Spread steady) = (Spread.Of(runs.Select(run => run.Cold)), Spread.Of(runs.Select(run => run.Warm)));
        return [new HttpFigure(Name, Description, "op/s", first, steady, ratio, $"{Bar:F2}x", ratio >= Bar)];
    }

    private async Task<double> MeasureRateAsync(ServerProcess node, string folder) =>
        (await LoadAsync(node, folder, MeasuredSeconds)).Seconds.Take(1..MeasuredSeconds).Average();

    private Task<LoadReport> LoadAsync(ServerProcess node, string folder, int seconds)
    {
        string objects = Operation == "get" ? " --objects 512" : "";
        string duration = LoadGenerator.Seconds(seconds);
        return LoadGenerator.RunAsync(
            node, $"--op {Operation} --size 4KiB --prefix {folder}/ --keep --warmup 0s --duration {duration}{objects}");
    }
}
