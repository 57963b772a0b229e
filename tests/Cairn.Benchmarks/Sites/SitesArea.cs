using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Cairn.Benchmarks.Http;
using Cairn.Client.Admin;
using Cairn.Client.Admin.Sites;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Sites;

/// <summary>What being a site costs a small PUT, how fast a backlog drains, and how late changes arrive.</summary>
/// <remarks>
/// Three nodes of four drives: a plain one and two sites. While PUTs are measured the second site stands still, so that the figure is
/// the cost of the write and the log; what waits for it is then the backlog. The plain node and the site take their PUTs at
/// the same time, so that a busy machine slows both alike. The first rounds warm up.
/// With "mixed" behind the number of rounds, the second site has written too, so that the first reads what each PUT replaces.
/// </remarks>
internal static class SitesArea
{
    private const int Objects = 20_000;
    private const string Put = "--op put --size 4KiB --clients 64 --warmup 0s --duration 10m --keep";

    /// <summary>On two cores, nodes take about a minute of load until their code is compiled for good.</summary>
    private const int WarmUpRounds = 4;

    /// <summary>The log is written after the last answer, and its time has to count.</summary>
    private static readonly TimeSpan MergeTime = TimeSpan.FromSeconds(1);
    private static readonly byte[] Content = RandomNumberGenerator.GetBytes(4096);
    private static readonly string[] Buckets = ["plain", "versioned"];

    public static int Run(string[] arguments)
    {
        string folder = ServerProcess.PickFolder(Path.GetTempPath());
        try
        {
            int rounds = arguments is [string first, ..] ? int.Parse(first, CultureInfo.InvariantCulture) : 5;
            RunAsync(folder, rounds, isMixed: arguments is [_, "mixed"]).GetAwaiter().GetResult();
            return 0;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task RunAsync(string folder, int rounds, bool isMixed)
    {
        string[] addresses = [$"127.0.0.1:{ServerProcess.FindPort()}", $"127.0.0.1:{ServerProcess.FindPort()}"];
        await using ServerProcess alone = await StartAsync("alone");
        await using ServerProcess first = await StartAsync("first", "--federation", "on", "--site-address", addresses[0]);
        await using ServerProcess second = await StartAsync(
            "second", "--federation", "on", "--site-address", addresses[1], "--site-seeds", addresses[0]);
        using AdminClient sender = new(OptionsOf(first));
        await Task.WhenAll(MakeBucketsAsync(alone), MakeBucketsAsync(first));
        await AwaitAsync(sender, to => to is { Pending: 0, LastCompared: not null });
        await (isMixed ? MixAsync(second, sender) : Task.CompletedTask);
        second.Signal("STOP");
        List<(string Row, double Value)> figures = await MeasurePutsAsync(alone, first, rounds);
        figures.Add(("changes that wait for the other site then", (await AwaitAsync(sender, _ => true)).Pending ?? 0));
        second.Signal("CONT");
        figures.AddRange(await MeasureBacklogAsync(first, second, rounds));
        DestinationReport all = await AwaitAsync(sender, to => to.Pending == 0);
        figures.Add(("bytes sent for an object of 4,096", (double)all.BytesSent / all.EventsReplicated));
        figures.AddRange(await MeasureLagsAsync(first, second));
        foreach (IGrouping<string, double> row in figures.GroupBy(figure => figure.Row, figure => figure.Value))
        {
            Spread spread = Spread.Of(row);
            Console.WriteLine(
                FormattableString.Invariant($"{row.Key,-62} {spread.Median,9:F2}  ({spread.Lowest:F2} to {spread.Highest:F2})"));
        }

        Task<ServerProcess> StartAsync(string name, params string[] flags) => ServerProcess.StartOnDrivesAsync(
            ServerProcess.Cairn, Directory.CreateDirectory(Path.Combine(folder, name)).FullName, [.. flags, "--console-address", "off"]);
    }

    private static S3ClientOptions OptionsOf(ServerProcess node) =>
        new() { Endpoint = new Uri(node.Endpoint), AccessKey = ServerProcess.AccessKey, SecretKey = ServerProcess.SecretKey };

    private static async Task MakeBucketsAsync(ServerProcess node)
    {
        using S3Client client = new(OptionsOf(node));
        await Task.WhenAll(Buckets.Select(bucket => client.CreateBucketAsync(bucket, default)));
        await client.PutBucketSettingAsync(
            "versioned", "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8.ToArray(), default);
    }

    private static async Task<List<(string, double)>> MeasurePutsAsync(ServerProcess alone, ServerProcess site, int rounds)
    {
        List<(string, double)> figures = [];
        for (int round = 0; round < WarmUpRounds + rounds; round++)
        {
            foreach (string bucket in Buckets)
            {
                double[] costs = await Task.WhenAll(PutAsync(alone, bucket), PutAsync(site, bucket));
                figures.Add(($"PUT in a {bucket} bucket, processor time against no site", costs[1] / costs[0]));
                figures.Add(($"PUT in a {bucket} bucket of a site, us", costs[1]));
            }

            figures.RemoveRange(0, round < WarmUpRounds ? figures.Count : 0);
        }

        return figures;
    }

    private static async Task<List<(string, double)>> MeasureBacklogAsync(ServerProcess first, ServerProcess second, int rounds)
    {
        using AdminClient receiver = new(OptionsOf(second));
        List<(string, double)> figures = [];
        long begun = 0;
        for (int round = 0; round < WarmUpRounds + rounds; round++)
        {
            (Stopwatch clock, TimeSpan sent, TimeSpan taken) =
                (Stopwatch.StartNew(), first.ReadProcessorTime(), second.ReadProcessorTime());
            long end = (round + 1L) * Buckets.Length * Objects;
            long events = (await AwaitAsync(receiver, from => from.EventsReceived >= end)).EventsReceived - begun;
            figures.Add(("backlog, events a second", events / clock.Elapsed.TotalSeconds));
            figures.Add(("backlog, us an event at the sender", (first.ReadProcessorTime() - sent).TotalMicroseconds / events));
            figures.Add(("backlog, us an event at the receiver", (second.ReadProcessorTime() - taken).TotalMicroseconds / events));
            figures.RemoveRange(0, round < WarmUpRounds ? figures.Count : 0);
            begun += events;
        }

        return figures;
    }

    private static async Task MixAsync(ServerProcess second, AdminClient first)
    {
        using S3Client client = new(OptionsOf(second));
        await client.PutObjectAsync("plain", "foreign", Content, default);
        await AwaitAsync(first, from => from.EventsReceived > 0);
    }

    /// <returns>Processor time of the node for each, in microseconds.</returns>
    private static async Task<double> PutAsync(ServerProcess node, string bucket)
    {
        TimeSpan before = node.ReadProcessorTime();
        LoadReport report =
            await LoadGenerator.RunAsync(node, $"{Put} --bucket {bucket} --objects {Objects} --prefix {Guid.NewGuid():N}/");
        await Task.Delay(MergeTime);
        return (node.ReadProcessorTime() - before).TotalMicroseconds / report.Operations;
    }

    private static async Task<List<(string, double)>> MeasureLagsAsync(ServerProcess first, ServerProcess second)
    {
        using S3Client here = new(OptionsOf(first)), there = new(OptionsOf(second));
        using AdminClient admin = new(OptionsOf(first));
        List<(string, double)> figures = [];
        foreach (string mode in (string[])["async", "sync"])
        {
            await admin.SetSiteRulesAsync("plain", $$"""{"mode": "{{mode}}"}""", default);
            for (int i = 0; i < 40; i++)
            {
                await Task.Delay(RandomNumberGenerator.GetInt32(250));
                Stopwatch clock = Stopwatch.StartNew();
                await here.PutObjectAsync("plain", $"{mode}{i}", Content, default);
                figures.Add(($"one PUT in mode {mode}, ms until it is answered", clock.Elapsed.TotalMilliseconds));
                while (await there.DescribeObjectAsync("plain", $"{mode}{i}", default) is null)
                {
                    await Task.Delay(2);
                }

                figures.Add(($"one PUT in mode {mode}, ms until the other site has it", clock.Elapsed.TotalMilliseconds));
            }
        }

        return figures;
    }

    private static async Task<DestinationReport> AwaitAsync(AdminClient admin, Predicate<DestinationReport> holds)
    {
        while (true)
        {
            if ((await admin.GetReplicationAsync(default)).Destinations is [var other] && holds(other))
            {
                return other;
            }

            await Task.Delay(50);
        }
    }
}
