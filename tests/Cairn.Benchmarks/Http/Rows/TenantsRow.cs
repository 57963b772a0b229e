using Cairn.Client.Admin;

namespace Cairn.Benchmarks.Http.Rows;

/// <summary>The latency of one tenant while another floods the node and ignores every request to slow down.</summary>
internal sealed class TenantsRow : IHttpRow
{
    private const double Bar = 2;
    private const string Objects = "--size 4KiB --objects 2000 --clients 4 --keep";

    /// <summary>The flood must outlast the start, the warm-up and the run of the measured client.</summary>
    private const int FloodMarginSeconds = 4;

    public string Name => "tenants";

    public string Description => "get 4KiB, p99, beside a tenant with 64 clients that put 4KiB, against no other tenant";

    public async Task<IReadOnlyList<HttpFigure>> MeasureAsync(HttpSettings settings)
    {
        await using ServerProcess node = await ServerProcess.StartCairnAsync(ServerProcess.PickFolder(settings, isInMemory: false));
        using AdminClient admin = new(
            new() { Endpoint = new(node.Endpoint), AccessKey = ServerProcess.AccessKey, SecretKey = ServerProcess.SecretKey });
        AccountReceipt quiet = await admin.AddAccountAsync("quiet", default);
        AccountReceipt noisy = await admin.AddAccountAsync("noisy", default);
        await LoadGenerator.RunAsync(node, $"{As(quiet)} --op put {Objects} --duration 5m");
        string get = $"{As(quiet)} --op get {Objects} --reuse --duration {LoadGenerator.Seconds(settings.Seconds)}";
        string flood = $"{As(noisy)} --op put --size 4KiB --clients 64 --keep --warmup 0s "
            + $"--duration {LoadGenerator.Seconds(settings.Seconds + FloodMarginSeconds)}";

        // The first round warms the node up, and is not counted.
        List<(double Limited, double Alone)> rounds = [];
        for (int round = 0; round <= settings.Runs; round++)
        {
            rounds.Add((await BesideFloodAsync(100), (await LoadGenerator.RunAsync(node, get)).P99Ms));
        }

        // This flood comes last, because it leaves compactions behind.
        Spread unlimited = Spread.Of([await BesideFloodAsync(0)]);
        Spread alone = Spread.Of(rounds.Skip(1).Select(round => round.Alone));
        Spread limited = Spread.Of(rounds.Skip(1).Select(round => round.Limited));
        double ratio = limited.Median / alone.Median;
        return
        [
            new(Name, "get p99, flood without a limit", "ms", unlimited, alone, unlimited.Median / alone.Median, "none", IsMet: true),
            new(Name, "get p99, flood limited to 100/s", "ms", limited, alone, ratio, $"under {Bar:F0}x", ratio < Bar),
        ];

        async Task<double> BesideFloodAsync(int limit)
        {
            await admin.SetLimitsAsync(new() { Account = noisy.Id, RequestsPerSecond = limit }, default);
            LoadReport[] loads = await Task.WhenAll(
                LoadGenerator.RunAsync(node, flood, expectsSlowDown: limit > 0), LoadGenerator.RunAsync(node, get));
            await Console.Error.WriteLineAsync($"limit {limit}: flood {loads[0].OperationsPerSecond:F0} op/s, p99 {loads[1].P99Ms:F2} ms");
            return loads[1].P99Ms;
        }
    }

    private static string As(AccountReceipt tenant) =>
        $"--access-key {tenant.AccessKey} --secret-key {tenant.SecretKey} --bucket bench-{tenant.Id}";
}
