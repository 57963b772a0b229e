namespace Cairn.Benchmarks.Http.Rows;

/// <summary>Measures what small requests cost under the code 12+4, against 2+2 on the same nodes and drives.</summary>
/// <remarks>
/// Two clusters of four nodes with four drives each run side by side and take turns under load. The figure is the
/// processor time of all nodes of a cluster for one request, because the clusters share this machine.
/// </remarks>
internal sealed class WidthRow : IHttpRow
{
    /// <summary>A quarter more time for each request is a fifth less rate.</summary>
    private const double Bar = 1.25;

    private const int DrivesPerNode = 4;
    private const int Objects = 2_000;

    public string Name => "wide-code";

    public string Description => "put and get 4KiB from 64 clients through one of four nodes, 12+4 against 2+2";

    public async Task<IReadOnlyList<HttpFigure>> MeasureAsync(HttpSettings settings)
    {
        List<ServerProcess[]> clusters = [];
        try
        {
            foreach (string parity in (string[])["EC:4", "EC:2"])
            {
                string folder = ServerProcess.PickFolder(settings, isInMemory: false);
                Dictionary<string, string> code = new() { ["CAIRN_STORAGE_CLASS_STANDARD"] = parity };
                clusters.Add(
                    await ServerProcess.StartClusterAsync(folder, drivesPerNode: DrivesPerNode, environment: code));
                await LoadGenerator.RunAsync(
                    clusters[^1][0], $"--op put --size 4KiB --clients 64 --objects {Objects} --duration 5m --keep");
            }

            return [await CompareAsync("put", clusters, settings), await CompareAsync("get", clusters, settings)];
        }
        finally
        {
            foreach (ServerProcess node in clusters.SelectMany(nodes => nodes))
            {
                await node.DisposeAsync();
            }
        }
    }

    private static async Task<double> MeasureAsync(ServerProcess[] nodes, string operation, string prefix, int seconds)
    {
        string keys = operation == "put" ? $"--prefix {prefix}/" : $"--objects {Objects} --reuse";
        string duration = $"--warmup 0s --duration {LoadGenerator.Seconds(seconds)}";
        double before = nodes.Sum(node => node.ReadProcessorTime().TotalMicroseconds);
        LoadReport report = await LoadGenerator.RunAsync(
            nodes[0], $"--op {operation} --size 4KiB --clients 64 {keys} --keep {duration}");
        return (nodes.Sum(node => node.ReadProcessorTime().TotalMicroseconds) - before) / report.Operations;
    }

    private async Task<HttpFigure> CompareAsync(string operation, List<ServerProcess[]> clusters, HttpSettings settings)
    {
        foreach (ServerProcess[] nodes in clusters)
        {
            await MeasureAsync(nodes, operation, "before", settings.WarmUpSeconds);
        }

        List<double[]> pairs = [];
        for (int run = 0; run < settings.Runs; run++)
        {
            double[] pair = new double[2];
            foreach (int side in (int[])[run % 2, 1 - (run % 2)])
            {
                pair[side] = await MeasureAsync(clusters[side], operation, $"run{run}", settings.Seconds);
            }

            pairs.Add(pair);
            Console.Error.WriteLine($"   {operation}: {pair[0]:F0} us against {pair[1]:F0}");
        }

        double ratio = Spread.Of(pairs.Select(pair => pair[0] / pair[1])).Median;
        return new HttpFigure(
            Name,
            $"{operation} 4KiB, processor time of four nodes with 12+4 against 2+2",
            "us each",
            Spread.Of(pairs.Select(pair => pair[0])),
            Spread.Of(pairs.Select(pair => pair[1])),
            ratio,
            $"{Bar:F2}x",
            ratio <= Bar);
    }
}
