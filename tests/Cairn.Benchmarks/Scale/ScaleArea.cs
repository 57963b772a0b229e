using System.Diagnostics;
using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Measurement;

namespace Cairn.Benchmarks.Scale;

/// <summary>Measures what a request and an idle node cost in stores of different sizes.</summary>
/// <remarks>See: docs/design/scale.md, which explains the method.</remarks>
internal static class ScaleArea
{
    private const int WarmUpPercent = 20;

    // Marks are exchanged and tombstones are collected within this time after a write in a store of 16 nodes.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(5);

    // A multiple of the periods of an idle node's messages.
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    public static int Run(string[] arguments) => AreaCommand.Run(arguments, ScaleOptions.Usage, async () =>
    {
        ScaleOptions options = ScaleOptions.Parse(arguments);
        Console.WriteLine(MachineDescription.Read());
        List<ScaleResult> results = [];
        foreach (int size in options.Sizes)
        {
            results.Add(await MeasureAsync(options, size));
        }

        ScaleReport.Write(options, results);
    });

    private static async Task<ScaleResult> MeasureAsync(ScaleOptions options, int size)
    {
        Console.Error.WriteLine($"Starting {ScaleOptions.Processes} nodes in stores of {size}.");
        await using ScaleStores stores = new(options);
        await stores.StartAsync(size);
        await WarmUpAsync(stores, options);

        ScaleCost before = await stores.ReadCostAsync();
        await stores.WaitAsync(IdleTime);
        ScaleCost idle = (await stores.ReadCostAsync()).Minus(before);
        idle = idle.Times(1 / idle.Seconds);

        List<(ScaleCost, ScaleCost)> rows = [];
        foreach (ScaleRow row in ScaleRow.All)
        {
            before = await stores.ReadCostAsync();
            long began = Stopwatch.GetTimestamp();
            int requests = await row.RunAsync(stores.Clients, options.Percent, suffix: "");
            double loadSeconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
            await stores.WaitAsync(row.IsWrite ? SettleTime : TimeSpan.Zero);
            ScaleCost used = (await stores.ReadCostAsync()).Minus(before);
            ScaleCost gross = used.Minus(idle.Times(used.Seconds - loadSeconds)).Times(1.0 / requests);
            ScaleCost net = used.Minus(idle.Times(used.Seconds)).Times(1.0 / requests);
            double rate = requests / loadSeconds / ScaleOptions.Processes;
            Console.Error.WriteLine($"   {row.Name}, {row.Load}: {rate:F1}/s, {net.CpuMs:F3} ms for a request");
            if (rate < 0.9 * row.Rate)
            {
                Console.WriteLine($"The machine is too slow for {row.Name} at {row.Load} in stores of {size} nodes, "
                    + "so that row does not compare equal loads.");
            }

            rows.Add((net, gross));
        }

        return new ScaleResult(size, idle.Times(1.0 / ScaleOptions.Processes), rows);
    }

    private static async Task WarmUpAsync(ScaleStores stores, ScaleOptions options)
    {
        long began = Stopwatch.GetTimestamp();
        do
        {
            foreach (ScaleRow row in ScaleRow.All)
            {
                await row.RunAsync(stores.Clients, WarmUpPercent, suffix: "w");
            }
        }
        while (Stopwatch.GetElapsedTime(began).TotalSeconds < options.JitSeconds);

        // Leftover work would count as idle cost, and would be subtracted from every row.
        await stores.WaitAsync(2 * SettleTime);
    }
}
