using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cairn.Benchmarks.Http;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Benchmarks.Replication;

/// <summary>Measures how fast four nodes replicate small objects by one rule, to a Cairn node that is 50 ms away.</summary>
/// <remarks>
/// A round writes new objects as fast as the cluster takes them. Its time runs from the first PUT until the target has confirmed the
/// last replica, so it includes the writes and up to two seconds until the status shows the result.
/// </remarks>
internal static class ReplicationArea
{
    private const string Bucket = "photos";
    private const int Objects = 20_000;
    private const int WarmUpRounds = 1;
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
        using DelayingProxy proxy = new(new Uri(target.Endpoint).Port, RoundTrip);
        ServerProcess[] nodes = await ServerProcess.StartClusterAsync(ServerProcess.PickFolder(Path.GetTempPath()));
        try
        {
            using S3Client source = new(OptionsOf(nodes[0])), replicas = new(OptionsOf(target));
            using AdminClient admin = new(OptionsOf(nodes[0]));
            await Task.WhenAll(source.CreateBucketAsync(Bucket, default), replicas.CreateBucketAsync(Bucket, default));
            await AddRuleAsync(source, admin, proxy);
            List<double> rates = [];
            for (int round = 1; round <= WarmUpRounds + rounds; round++)
            {
                rates.Add(await MeasureAsync(source, admin, round));
                await Console.Error.WriteLineAsync(FormattableString.Invariant($"round {round}: {rates[^1]:F0} objects per second"));
            }

            Spread spread = Spread.Of(rates.Skip(WarmUpRounds));
            Console.WriteLine(FormattableString.Invariant(
                $"objects of 4 KiB per second: {spread.Median:F0} ({spread.Lowest:F0} to {spread.Highest:F0}); the target is 1000"));
            double[] sent = await Task.WhenAll(nodes.OrderBy(node => node.Endpoint, StringComparer.Ordinal).Select(ReadSentAsync));
            IEnumerable<string> shares = sent.Select(count => (count / sent.Sum()).ToString("P0", CultureInfo.InvariantCulture));
            Console.WriteLine($"share of each node: {string.Join(", ", shares)}");
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        }
    }

    private static async Task AddRuleAsync(S3Client source, AdminClient admin, DelayingProxy proxy)
    {
        RemoteTargetReport added = await admin.SetRemoteTargetAsync(
            Bucket,
            new() { Address = $"{proxy.Endpoint}/{Bucket}", AccessKey = ServerProcess.AccessKey, SecretKey = ServerProcess.SecretKey },
            default);
        string rule = $"<Rule><Status>Enabled</Status><Destination><Bucket>{added.Arn}</Bucket></Destination></Rule>";
        await source.PutBucketSettingAsync(
            Bucket, "replication", Encoding.UTF8.GetBytes($"<ReplicationConfiguration>{rule}</ReplicationConfiguration>"), default);
    }

    private static async Task<double> MeasureAsync(S3Client source, AdminClient admin, int round)
    {
        byte[] content = RandomNumberGenerator.GetBytes(4096);
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(10));
        var clock = Stopwatch.StartNew();
        await Parallel.ForAsync(
            0,
            Objects,
            new ParallelOptions { MaxDegreeOfParallelism = 64, CancellationToken = limit.Token },
            async (number, token) => await source.PutObjectAsync(Bucket, $"{round}/{number}", content, token));
        while (await admin.ListRemoteTargetsAsync(limit.Token) is [var report] && report.SentVersions < (long)round * Objects)
        {
            if (report.Error is not null)
            {
                throw new InvalidOperationException($"Replication has failed: {report.Error}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), limit.Token);
        }

        return Objects / clock.Elapsed.TotalSeconds;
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
