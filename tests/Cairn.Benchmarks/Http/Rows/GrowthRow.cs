namespace Cairn.Benchmarks.Http.Rows;

/// <summary>The rates of small requests on a node with --keys objects, against a node with 10,000.</summary>
/// <remarks>Both nodes are warm and take turns. Each round deletes what it has written, so the small store stays small.</remarks>
internal sealed class GrowthRow : IHttpRow
{
    private const double Bar = 0.7;
    private const int FewKeys = 10_000;
    private const int WarmUpRounds = 3;
    private const string Objects = "--size 256 --folders 1000 --clients 64";

    public string Name => "growth";

    public string Description => "put and get 256 bytes with --keys objects, against 10,000 objects";

    public async Task<IReadOnlyList<HttpFigure>> MeasureAsync(HttpSettings settings)
    {
        await using ServerProcess large = await ServerProcess.StartCairnAsync(ServerProcess.PickFolder(settings, isInMemory: false));
        await using ServerProcess small = await ServerProcess.StartCairnAsync(ServerProcess.PickFolder(settings, isInMemory: false));
        await FillAsync(large, settings.Keys);
        await FillAsync(small, FewKeys);
        List<(double Large, double Small)> puts = [];
        List<(double Large, double Small)> gets = [];
        for (int round = 0; round < WarmUpRounds + settings.Runs; round++)
        {
            // Reads are spread at random over all keys.
            string get = $"--op get --prefix fill/ --reuse --keep --duration {LoadGenerator.Seconds(settings.Seconds)} --objects";
            string put = $"--op put --prefix round{round}/ --operations {FewKeys} --duration 10m";
            gets.Add((await RateAsync(large, $"{get} {settings.Keys}"), await RateAsync(small, $"{get} {FewKeys}")));
            puts.Add((await RateAsync(large, put), await RateAsync(small, put)));
            await Console.Error.WriteLineAsync(
                $"   put {puts[^1].Large:F0} against {puts[^1].Small:F0} op/s, get {gets[^1].Large:F0} against {gets[^1].Small:F0}");
        }

        await Console.Error.WriteLineAsync($"   the large node has {large.ReadResidentMiB():F0} MiB resident");
        return [Figure($"put at {settings.Keys:N0} keys", puts), Figure($"get at {settings.Keys:N0} keys", gets)];
    }

    private static async Task FillAsync(ServerProcess node, int keys)
    {
        await Console.Error.WriteLineAsync($"   writing {keys:N0} objects");
        double rate = await RateAsync(node, $"--op put --prefix fill/ --objects {keys} --keep --duration 240m");
        await Console.Error.WriteLineAsync($"   written at {rate:F0} op/s");
    }

    private static async Task<double> RateAsync(ServerProcess node, string arguments) =>
        (await LoadGenerator.RunAsync(node, $"{Objects} {arguments}")).OperationsPerSecond;

    private HttpFigure Figure(string what, List<(double Large, double Small)> rounds)
    {
        List<(double Large, double Small)> warm = rounds[WarmUpRounds..];
        double ratio = Spread.Of(warm.Select(round => round.Large / round.Small)).Median;
        (Spread large, Spread small) = (Spread.Of(warm.Select(round => round.Large)), Spread.Of(warm.Select(round => round.Small)));
        return new HttpFigure(Name, what, "op/s", large, small, ratio, $"{Bar:F2}x", ratio >= Bar);
    }
}
