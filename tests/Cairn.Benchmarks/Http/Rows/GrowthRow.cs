namespace Cairn.Benchmarks.Http.Rows;

/// <summary>The rates of small requests on a node with many objects, against a node with 10,000.</summary>
/// <remarks>
/// Both nodes are warm and take turns. Each round deletes what it has written, so the small store stays small. Most of
/// the large store consists of <see cref="ObjectClones"/>.
/// </remarks>
/// <param name="fillsDisk">
/// If true, the objects have 4 KiB and fill half of the free disk. Otherwise, there are --keys objects of 256 bytes.
/// </param>
internal sealed class GrowthRow(bool fillsDisk) : IHttpRow
{
    private const double Bar = 0.7;
    private const int FewKeys = 10_000;
    private const int WarmUpRounds = 3;

    // Each of the four drives holds a shard of 2 KiB for an object of 4 KiB, and its rows.
    private const int StoredBytesPerObject = 4 * (2_048 + 300);

    private readonly string _objects = $"--size {(fillsDisk ? "4KiB" : "256")} --folders {ObjectClones.Folders} --clients 64";

    public string Name => fillsDisk ? "growth-4k" : "growth";

    public string Description => fillsDisk
        ? "put and get 4 KiB with as many objects as fit in half of the free disk (at most --max-keys), against 10,000 objects"
        : "put and get 256 bytes with --keys objects, against 10,000 objects";

    public async Task<IReadOnlyList<HttpFigure>> MeasureAsync(HttpSettings settings)
    {
        int keys = fillsDisk ? CountFittingKeys(settings) : settings.Keys;
        string folder = ServerProcess.PickFolder(settings, isInMemory: false);
        await using ServerProcess original = await ServerProcess.StartCairnAsync(folder);
        await FillAsync(original, ObjectClones.Originals);
        await original.StopAsync();
        await Console.Error.WriteLineAsync($"   cloning them into {keys:N0} objects");
        await Task.WhenAll(Directory.GetDirectories(folder, "drive*")
            .Select(drive => Task.Run(() => ObjectClones.FillAsync(drive, keys))));
        await using ServerProcess large = await ServerProcess.StartCairnAsync(folder);
        await using ServerProcess small = await ServerProcess.StartCairnAsync(ServerProcess.PickFolder(settings, isInMemory: false));
        await FillAsync(small, FewKeys);
        await WaitForCompactionsAsync(large);
        List<(double Large, double Small)> puts = [];
        List<(double Large, double Small)> gets = [];
        for (int round = 0; round < WarmUpRounds + settings.Runs; round++)
        {
            // Reads are spread at random over all keys.
            string duration = LoadGenerator.Seconds(settings.Seconds);
            string get = $"--op get --prefix {ObjectClones.Prefix} --reuse --keep --duration {duration} --objects";
            string put = $"--op put --prefix round{round}/ --operations {FewKeys} --duration 10m";
            gets.Add((await RateAsync(large, $"{get} {keys}"), await RateAsync(small, $"{get} {FewKeys}")));
            puts.Add((await RateAsync(large, put), await RateAsync(small, put)));
            await Console.Error.WriteLineAsync(
                $"   put {puts[^1].Large:F0} against {puts[^1].Small:F0} op/s, get {gets[^1].Large:F0} against {gets[^1].Small:F0}");
        }

        string stored = SystemCommand.Run("du", "--summarize", "--block-size=1M", folder).Split('\t')[0];
        await Console.Error.WriteLineAsync($"   the large node has {large.ReadResidentMiB():F0} MiB resident, and {stored} MiB on disk");
        return [Figure($"put at {keys:N0} keys", puts), Figure($"get at {keys:N0} keys", gets)];
    }

    private static int CountFittingKeys(HttpSettings settings)
    {
        long free = new DriveInfo(Directory.CreateDirectory(settings.DriveRoot).FullName).AvailableFreeSpace;
        return (int)Math.Max(ObjectClones.Originals, Math.Min(free / 2 / StoredBytesPerObject, settings.MaxKeys));
    }

    private async Task FillAsync(ServerProcess node, int keys)
    {
        await Console.Error.WriteLineAsync($"   writing {keys:N0} objects");
        await RateAsync(node, $"--op put --prefix {ObjectClones.Prefix} --objects {keys} --keep --duration 10m");
    }

    // A compaction keeps most of a processor busy, and an idle node needs almost none.
    private static async Task WaitForCompactionsAsync(ServerProcess node)
    {
        TimeSpan period = TimeSpan.FromSeconds(2);
        using CancellationTokenSource limit = new(TimeSpan.FromHours(1));
        TimeSpan before;
        do
        {
            before = node.ReadProcessorTime();
            await Task.Delay(period, limit.Token);
        }
        while (node.ReadProcessorTime() - before > period / 4);
    }

    private async Task<double> RateAsync(ServerProcess node, string arguments) =>
        (await LoadGenerator.RunAsync(node, $"{_objects} {arguments}")).OperationsPerSecond;

    private HttpFigure Figure(string what, List<(double Large, double Small)> rounds)
    {
        List<(double Large, double Small)> warm = rounds[WarmUpRounds..];
        double ratio = Spread.Of(warm.Select(round => round.Large / round.Small)).Median;
        (Spread large, Spread small) = (Spread.Of(warm.Select(round => round.Large)), Spread.Of(warm.Select(round => round.Small)));
        return new HttpFigure(Name, what, "op/s", large, small, ratio, $"{Bar:F2}x", ratio >= Bar);
    }
}
