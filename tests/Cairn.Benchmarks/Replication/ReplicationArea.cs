using System.Diagnostics;
using System.Globalization;
using System.Text;
using Cairn.Benchmarks.Http;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Replication;

/// <summary>Measures how fast four nodes replicate small objects by one rule, to a Cairn node that is 50 ms away.</summary>
/// <remarks>
/// A round writes new objects while the link holds all traffic back, and then times how the backlog drains. The writes are timed
/// separately, because they would otherwise compete with both sides for the processors of one machine.
/// </remarks>
internal static class ReplicationArea
{
    private const string Bucket = "photos";
    private const int Objects = 10_000;
    private const int WarmUpRounds = 9;
    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(50);

    public static int Run(string[] arguments)
    {
        int rounds = 6;
        if (arguments.Length > 1 || (arguments is [string text] && !(int.TryParse(text, out rounds) && rounds > 0)))
        {
            Console.Error.WriteLine("Usage: ./bench.sh replication [ROUNDS]");
            return 2;
        }

        // The nodes inherit this variable.
        Environment.SetEnvironmentVariable("CAIRN_METRICS_ACCESS", "public");
        RunAsync(rounds).GetAwaiter().GetResult();
        return 0;
    }

    private static async Task RunAsync(int rounds)
    {
        await using ServerProcess target = await ServerProcess.StartCairnAsync(ServerProcess.PickFolder(Path.GetTempPath()));
        using EmulatedLink link = new(RoundTrip);
        ServerProcess[] nodes = await ServerProcess.StartClusterAsync(ServerProcess.PickFolder(Path.GetTempPath()));
        try
        {
            using S3Client source = new(OptionsOf(nodes[0])), replicas = new(OptionsOf(target));
            using AdminClient admin = new(OptionsOf(nodes[0]));
            await Task.WhenAll(source.CreateBucketAsync(Bucket, default), replicas.CreateBucketAsync(Bucket, default));
            await AddRuleAsync(source, admin, link.Expose(1, new Uri(target.Endpoint).Port));
            List<(double Writing, double Draining)> seconds = [];
            for (int round = 1; round <= WarmUpRounds + rounds; round++)
            {
                seconds.Add((await WriteBacklogAsync(nodes[0], link, round), await DrainAsync(nodes, admin, round)));
                await Console.Error.WriteLineAsync(
                    $"round {round}: written in {seconds[^1].Writing:F1} s, sent in {seconds[^1].Draining:F1} s");
            }

            seconds.RemoveRange(0, WarmUpRounds);
            Report("objects of 4 KiB replicated per second (the target is 1000)", seconds.Select(round => round.Draining));
            Report("the same, including the time to write them", seconds.Select(round => round.Writing + round.Draining));
            double[] sent = await Task.WhenAll(nodes.OrderBy(node => node.Endpoint, StringComparer.Ordinal).Select(ReadSentAsync));
            IEnumerable<string> shares = sent.Select(count => (count / sent.Sum()).ToString("P0", CultureInfo.InvariantCulture));
            Console.WriteLine($"share of each node: {string.Join(", ", shares)}");
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        }
    }

    private static async Task AddRuleAsync(S3Client source, AdminClient admin, string target)
    {
        RemoteTargetReport added = await admin.SetRemoteTargetAsync(
            Bucket,
            new() { Address = $"http://{target}/{Bucket}", AccessKey = ServerProcess.AccessKey, SecretKey = ServerProcess.SecretKey },
            default);
        string rule = $"<Rule><Status>Enabled</Status><Destination><Bucket>{added.Arn}</Bucket></Destination></Rule>";
        await source.PutBucketSettingAsync(
            Bucket, "replication", Encoding.UTF8.GetBytes($"<ReplicationConfiguration>{rule}</ReplicationConfiguration>"), default);
    }

    private static void Report(string what, IEnumerable<double> seconds)
    {
        Spread rate = Spread.Of(seconds.Select(taken => Objects / taken));
        Console.WriteLine(FormattableString.Invariant($"{what}: {rate.Median:F0} ({rate.Lowest:F0} to {rate.Highest:F0})"));
    }

    /// <returns>The seconds that the writes took.</returns>
    private static async Task<double> WriteBacklogAsync(ServerProcess node, EmulatedLink link, int round)
    {
        TaskCompletionSource written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        link.Gate = written.Task;
        LoadReport report = await LoadGenerator.RunAsync(
            node, $"--op put --size 4KiB --clients 64 --bucket {Bucket} --prefix {round}/ --operations {Objects} --duration 10m --keep");
        written.SetResult();
        return Objects / report.OperationsPerSecond;
    }

    /// <returns>The seconds until the target has confirmed all objects.</returns>
    private static async Task<double> DrainAsync(ServerProcess[] nodes, AdminClient admin, int round)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(10));
        var clock = Stopwatch.StartNew();
        while ((await Task.WhenAll(nodes.Select(ReadSentAsync))).Sum() < (long)round * Objects)
        {
            if (await admin.ListRemoteTargetsAsync(limit.Token) is [{ Error: { } error }])
            {
                throw new InvalidOperationException($"Replication has failed: {error}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(500), limit.Token);
        }

        return clock.Elapsed.TotalSeconds;
    }

    private static async Task<double> ReadSentAsync(ServerProcess node)
    {
        using HttpClient http = new();
        return (await http.GetStringAsync(new Uri($"{node.Endpoint}/cairn/metrics"))).Split('\n')
            .Where(line => line.StartsWith("cairn_replication_node_sent_versions_total", StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
    }

    private static S3ClientOptions OptionsOf(ServerProcess node) =>
        new() { Endpoint = new Uri(node.Endpoint), AccessKey = ServerProcess.AccessKey, SecretKey = ServerProcess.SecretKey };
}
