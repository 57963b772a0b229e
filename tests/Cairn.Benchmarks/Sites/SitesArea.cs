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
/// Two sites of one node and four drives. The arguments are a number of rounds and the parts to run; without any, puts and backlog.
/// puts: the second site stands still, so that the figure is the cost of the write and the log. A store without sites takes its PUTs at
/// the same time, so that a busy machine slows both alike.
/// mixed: the same after the second site has written too, so that the first reads what each PUT replaces.
/// backlog: the second site returns after many PUTs; then single PUTs show the lag.
/// link80 and link400: the <see cref="LongLinkRows"/> on a link of 1 Gbit/s with a round trip of that many milliseconds.
/// </remarks>
internal static class SitesArea
{
    private const int Objects = 20_000;
    private const string Put = "--op put --size 4KiB --clients 64 --warmup 0s --duration 10m --keep";

    /// <summary>On two cores, a site compiles code for over two minutes of load: some of it runs only once a second.</summary>
    private const int PutWarmUpRounds = 8;
    private const int BacklogWarmUpRounds = 3;

    /// <summary>The log is written after the last answer, and its time has to count.</summary>
    private static readonly TimeSpan MergeTime = TimeSpan.FromSeconds(1);
    private static readonly byte[] Content = RandomNumberGenerator.GetBytes(4096);
    private static readonly string[] Buckets = ["plain", "versioned"];

    public static int Run(string[] arguments)
    {
        int rounds = arguments is [string first, ..] ? int.Parse(first, CultureInfo.InvariantCulture) : 5;
        foreach (string part in arguments.Length > 1 ? arguments[1..] : ["puts", "backlog"])
        {
            if (part is not ("puts" or "mixed" or "backlog" or "link80" or "link400"))
            {
                Console.Error.WriteLine($"There is no part {part}. Name puts, mixed, backlog, link80 or link400 after the rounds.");
                return 2;
            }

            string folder = ServerProcess.PickFolder(Path.GetTempPath());
            try
            {
                Task<List<(string, double)>> measuring = part.StartsWith("link", StringComparison.Ordinal)
                    ? LongLinkRows.MeasureAsync(folder, rounds, TimeSpan.FromMilliseconds(part == "link80" ? 80 : 400))
                    : MeasureAsync(folder, rounds, part);
                Print(measuring.GetAwaiter().GetResult());
            }
            finally
            {
                Directory.Delete(folder, recursive: true);
            }
        }

        return 0;
    }

    public static S3ClientOptions OptionsOf(ServerProcess node) =>
        new() { Endpoint = new Uri(node.Endpoint), AccessKey = ServerProcess.AccessKey, SecretKey = ServerProcess.SecretKey };

    public static Task EnableVersioningAsync(S3Client client, string bucket) => client.PutBucketSettingAsync(
        bucket, "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8.ToArray(), default);

    private static void Print(List<(string Row, double Value)> figures)
    {
        foreach (IGrouping<string, double> row in figures.GroupBy(figure => figure.Row, figure => figure.Value))
        {
            Spread spread = Spread.Of(row);
            Console.WriteLine(
                FormattableString.Invariant($"{row.Key,-62} {spread.Median,9:F2}  ({spread.Lowest:F2} to {spread.Highest:F2})"));
        }
    }

    private static async Task<List<(string, double)>> MeasureAsync(string folder, int rounds, string part)
    {
        string[] addresses = [$"127.0.0.1:{ServerProcess.FindPort()}", $"127.0.0.1:{ServerProcess.FindPort()}"];
        await using ServerProcess alone = await StartAsync("alone");
        await using ServerProcess first = await StartAsync("first", "--federation", "on", "--site-address", addresses[0]);
        await using ServerProcess second = await StartAsync(
            "second", "--federation", "on", "--site-address", addresses[1], "--site-seeds", addresses[0]);
        using AdminClient sender = new(OptionsOf(first));
        await Task.WhenAll(MakeBucketsAsync(alone), MakeBucketsAsync(first));
        await AwaitAsync(sender, to => to is { Pending: 0, LastCompared: not null });
        await (part == "mixed" ? MixAsync(second, sender) : Task.CompletedTask);
        second.Signal("STOP");
        List<(string Row, double Value)> figures = part == "backlog"
            ? [.. await MeasureBacklogAsync(first, second, rounds), .. await MeasureLagsAsync(first, second)]
            : await MeasurePutsAsync(alone, first, rounds);
        figures.Add(("changes that wait for the other site in the end", (await AwaitAsync(sender, _ => true)).Pending ?? 0));
        return figures;

        Task<ServerProcess> StartAsync(string name, params string[] flags) => ServerProcess.StartOnDrivesAsync(
            ServerProcess.Cairn, Directory.CreateDirectory(Path.Combine(folder, name)).FullName, [.. flags, "--console-address", "off"]);
    }

    private static async Task MakeBucketsAsync(ServerProcess node)
    {
        using S3Client client = new(OptionsOf(node));
        await Task.WhenAll(Buckets.Select(bucket => client.CreateBucketAsync(bucket, default)));
        await EnableVersioningAsync(client, "versioned");
    }

    private static async Task<List<(string, double)>> MeasurePutsAsync(ServerProcess alone, ServerProcess site, int rounds)
    {
        List<(string Bucket, double Alone, double Site)> pairs = [];
        for (int round = 0; round < PutWarmUpRounds + rounds; round++)
        {
            foreach (string bucket in Buckets)
            {
                double[] costs = await Task.WhenAll(PutAsync(alone, bucket), PutAsync(site, bucket));
                pairs.AddRange(round < PutWarmUpRounds ? [] : [(bucket, costs[0], costs[1])]);
            }
        }

        // The two nodes compact their indexes in different rounds. That moves single pairs by a third, and the sum hardly at all.
        return
        [
            .. pairs.Select(pair => ($"PUT in a {pair.Bucket} bucket, processor time against no site", pair.Site / pair.Alone)),
            ("the same for the sum of all rounds", pairs.Sum(pair => pair.Site) / pairs.Sum(pair => pair.Alone)),
            .. pairs.Select(pair => ($"PUT in a {pair.Bucket} bucket of a site, us", pair.Site)),
        ];
    }

    private static async Task<List<(string, double)>> MeasureBacklogAsync(ServerProcess first, ServerProcess second, int rounds)
    {
        for (int batch = 0; batch < (BacklogWarmUpRounds + rounds) * Buckets.Length; batch++)
        {
            await PutAsync(first, Buckets[batch % Buckets.Length]);
        }

        second.Signal("CONT");
        using AdminClient sender = new(OptionsOf(first)), receiver = new(OptionsOf(second));
        List<(string, double)> figures = [];
        long begun = 0;
        for (int round = 0; round < BacklogWarmUpRounds + rounds; round++)
        {
            (Stopwatch clock, TimeSpan sent, TimeSpan taken) =
                (Stopwatch.StartNew(), first.ReadProcessorTime(), second.ReadProcessorTime());
            long end = (round + 1L) * Buckets.Length * Objects;
            long events = (await AwaitAsync(receiver, from => from.EventsReceived >= end)).EventsReceived - begun;
            figures.Add(("backlog, events a second", events / clock.Elapsed.TotalSeconds));
            figures.Add(("backlog, us an event at the sender", (first.ReadProcessorTime() - sent).TotalMicroseconds / events));
            figures.Add(("backlog, us an event at the receiver", (second.ReadProcessorTime() - taken).TotalMicroseconds / events));
            figures.RemoveRange(0, round < BacklogWarmUpRounds ? figures.Count : 0);
            begun += events;
        }

        DestinationReport all = await AwaitAsync(sender, to => to.Pending == 0);
        return [.. figures, ("bytes sent for an object of 4,096", (double)all.BytesSent / all.EventsReplicated)];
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
