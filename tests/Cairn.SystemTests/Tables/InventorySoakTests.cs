using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>Writes at random to three nodes, and kills the node that feeds the inventory. CAIRN_INVENTORY_WRITES sets the count.</summary>
/// <remarks>
/// Probe objects are written beside the load. The lag is the age, at the start of a query, of the oldest acknowledged probe that the
/// query lacks. It is reported separately if a kill or a restart falls into that time.
/// Not checked here: the values of tags, which a listing does not show.
/// </remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class InventorySoakTests
{
    private const string Bucket = "soak";
    private const int Writers = 32;

    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(10);
    private static readonly byte[] Content = new byte[64];
    private static readonly byte[] Tags = [.. "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>"u8];

    private readonly int _total =
        int.Parse(Environment.GetEnvironmentVariable("CAIRN_INVENTORY_WRITES") ?? "40000", CultureInfo.InvariantCulture);

    private readonly ConcurrentQueue<(string Key, long Time, int Phase)> _probes = new();
    private readonly ConcurrentDictionary<(string Key, string Type), int> _requests = new();
    private int _sent;
    private int _failed;

    // This is odd while a node is being killed or started.
    private volatile int _phase;
    private volatile S3Client[] _targets = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_inventory_equals_the_listing_after_random_writes_and_a_killed_node()
    {
        int[] ports = [FreePorts.Pick(), FreePorts.Pick(), FreePorts.Pick()];
        await using ProcessCluster cluster = ProcessCluster.Prepare(3, 1, number =>
        {
            using TableClient client = new(ports[number]);
            return client.NodeEnvironment;
        });
        await cluster.StartAsync();
        ProcessNode[] nodes = [.. cluster.Nodes.OrderBy(node => $"{node.Port}", StringComparer.Ordinal)];
        using S3Client first = Connect(nodes[0]), second = Connect(nodes[1]), s3 = Connect(nodes[2]);
        using TableClient tables = new(ports[cluster.Nodes.ToList().IndexOf(nodes[2])], $"{nodes[2].AccessKey}:{nodes[2].SecretKey}");
        await Eventually.HoldsAsync(tables.IsHealthyAsync);
        await s3.CreateBucketAsync(Bucket, Cancellation);
        _targets = [first, second, s3];
        var clock = Stopwatch.StartNew();
        Task load = Task.WhenAll(Enumerable.Range(0, Writers).Select(WriteAsync));

        await ReachAsync(load, percent: 2);
        await s3.CreateMetadataTablesAsync(Bucket, hasInventory: true, journalDays: 7, Cancellation);
        await Eventually.HoldsAsync(async () => await s3.FindMetadataStatusAsync(Bucket, Cancellation) is { Inventory: "ACTIVE" });
        Task<List<(TimeSpan Lag, TimeSpan Query, bool IsStable)>> measuring = MeasureAsync(tables, WriteProbesAsync(s3, load));
        await ReachAsync(load, percent: 45);
        _phase++;
        await nodes[0].KillAsync();
        (_targets, _phase) = ([second, s3], _phase + 1);
        await ReachAsync(load, percent: _total > 100_000 ? 50 : 70);
        _phase++;
        await nodes[0].StartAsync();
        (_targets, _phase) = ([first, second, s3], _phase + 1);
        await ReachAsync(load, percent: 80);
        await s3.PutBucketSettingAsync(
            Bucket, "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8.ToArray(), Cancellation);
        await load;
        Measured.Write($"Inventory: {_total} writes in {clock.Elapsed.TotalSeconds:0} s, of which {_failed} failed.");

        var samples = await measuring;
        Report("lag with stable nodes", samples.Where(sample => sample.IsStable).Select(sample => sample.Lag));
        Report("lag during the kill and the restart", samples.Where(sample => !sample.IsStable).Select(sample => sample.Lag));
        Report("duration of a query", samples.Select(sample => sample.Query));
        await CompareAsync(s3, tables);
        await CheckJournalAsync(tables);
        Assert.InRange(_failed, 0, _total / 20);
        Assert.InRange(samples.Max(sample => sample.Lag), TimeSpan.Zero, MaxLag);
    }

    private static S3Client Connect(ProcessNode node) => new(TestEndpoint.Of(node).ToOptions());

    private static void Report(string subject, IEnumerable<TimeSpan> times)
    {
        if (times.Select(time => time.TotalSeconds).Order().ToArray() is [.., var max] seconds)
        {
            Measured.Write(
                $"Inventory: {subject}: median {seconds[seconds.Length / 2]:0.0} s, max {max:0.0} s ({seconds.Length} queries).");
        }
    }

    private static async Task CompareAsync(S3Client s3, TableClient tables)
    {
        // The listing comes first, because it settles the writes that the killed node left undecided.
        List<string> listed = [];
        string? lastKey = null;
        await foreach (S3ListedVersion version in s3.ListVersionsAsync(Bucket, "", 1000, Cancellation))
        {
            string content = version.IsDeleteMarker ? "," : $"{version.Size},{version.ETag.Trim('"')}";
            listed.Add($"{version.Key},{version.Id},{content},{(version.Key == lastKey ? "false" : "true")}");
            lastKey = version.Key;
        }

        const string Select = $"SELECT key, coalesce(version_id, 'null'), size, e_tag, is_latest FROM bucket_inventory('{Bucket}')";
        await Eventually.HoldsAsync(async () =>
        {
            string[] rows = await tables.QueryAsync(Select);
            string[] missing = [.. listed.Except(rows)];
            Measured.Write(
                $"Inventory: {rows.Length} rows for {listed.Count} versions, {missing.Length} missing. {missing.FirstOrDefault()}");
            return rows.Length == listed.Count && missing.Length == 0;
        });
        const string Counts = "count(*), count(DISTINCT sequence_number), count(key), count_if(is_merged)";
        string[] journal = (await tables.QueryAsync($"SELECT {Counts} FROM bucket_journal('{Bucket}')"))[0].Split(',');
        Measured.Write($"Inventory: {journal[0]} journal records, of which {journal[3]} are merged.");
        Assert.Equal((journal[0], journal[0]), (journal[1], journal[2]));
    }

    /// <summary>Healing reports old writes under new sequence numbers, so the records are also compared with the requests.</summary>
    private async Task CheckJournalAsync(TableClient tables)
    {
        const string Journal = $"bucket_journal('{Bucket}')";
        string[] rows = await tables.QueryAsync($"SELECT key, record_type, count(*) FROM {Journal} WHERE key < 'p' GROUP BY ALL");
        string[][] repeated = [.. rows.Select(row => row.Split(','))
            .Where(cells => int.Parse(cells[2], CultureInfo.InvariantCulture) > _requests.GetValueOrDefault((cells[0], cells[1])))];
        foreach (IGrouping<string, string[]> excess in repeated.GroupBy(cells => cells[1]))
        {
            string[] history = await tables.QueryAsync("SELECT key, sequence_number, version_id, record_type, size, is_merged "
                + $"FROM {Journal} WHERE key IN ('{excess.First()[0]}', '{excess.Last()[0]}') ORDER BY ALL");
            Measured.Write($"Inventory: {excess.Count()} keys have more {excess.Key} records than requests:\n{string.Join('\n', history)}");
        }

        // The cleanup of a failed write can leave a deletion.
        Assert.DoesNotContain(repeated, cells => cells[1] != "DELETE");
        Assert.InRange(repeated.Length, 0, _failed);
    }

    private async Task ReachAsync(Task load, int percent)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
        while (!load.IsCompleted && Volatile.Read(ref _sent) < (long)_total * percent / 100)
        {
            await timer.WaitForNextTickAsync(Cancellation);
        }
    }

    private async Task WriteAsync(int seed)
    {
        Random random = new(seed);
        string written = "none";
        while (Interlocked.Increment(ref _sent) <= _total)
        {
            string key = $"k/{random.Next(_total / 2)}";
            S3Request request = random.Next(20) switch
            {
                0 => new S3Request(HttpMethod.Put, Bucket, written) { Body = Tags }.With("tagging", ""),
                1 => new S3Request(HttpMethod.Delete, Bucket, key).With("versionId", "null"),
                2 or 3 => new S3Request(HttpMethod.Delete, Bucket, key),
                _ => new S3Request(HttpMethod.Put, Bucket, written = key) { Body = Content.AsMemory(random.Next(Content.Length)) },
            };
            string type = request.Query.Length == 0 ? "CREATE" : "UPDATE_METADATA";
            _requests.AddOrUpdate((request.Key, request.Method == HttpMethod.Delete ? "DELETE" : type), 1, static (_, count) => count + 1);
            S3Client[] targets = _targets;
            if (!await TrySendAsync(targets[random.Next(targets.Length)], request))
            {
                Interlocked.Increment(ref _failed);
            }
        }
    }

    private static async Task<bool> TrySendAsync(S3Client s3, S3Request request)
    {
        try
        {
            using HttpResponseMessage response = await s3.SendRequestAsync(request, Cancellation);
            return true;
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or S3Exception)
        {
            // The object of a tagging request may have been deleted.
            return failure is S3Exception { Status: HttpStatusCode.NotFound or HttpStatusCode.MethodNotAllowed };
        }
    }

    private async Task WriteProbesAsync(S3Client s3, Task load)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(250));
        for (int number = 0; !load.IsCompleted && await timer.WaitForNextTickAsync(Cancellation); number++)
        {
            (int phase, string key) = (_phase, $"p{number:D7}");
            if (await TrySendAsync(s3, new S3Request(HttpMethod.Put, Bucket, key)))
            {
                _probes.Enqueue((key, Stopwatch.GetTimestamp(), phase));
            }
        }
    }

    private async Task<List<(TimeSpan Lag, TimeSpan Query, bool IsStable)>> MeasureAsync(TableClient tables, Task probing)
    {
        // The text is constant, so after its first run a query reads the table's state without waiting for a worker.
        const string Select = $"SELECT key FROM bucket_inventory('{Bucket}') WHERE key >= 'p'";
        await tables.TryQueryAsync(Select);
        List<(TimeSpan, TimeSpan, bool)> samples = [];
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(3));
        while (!probing.IsCompleted)
        {
            (long start, int phase) = (Stopwatch.GetTimestamp(), _phase);
            if (await tables.TryQueryAsync(Select) is { } keys)
            {
                (_, long written, int began) =
                    _probes.Where(probe => probe.Time < start).ExceptBy(keys, probe => probe.Key).FirstOrDefault(("", start, phase));
                TimeSpan lag = Stopwatch.GetElapsedTime(written, start);
                samples.Add((lag, Stopwatch.GetElapsedTime(start), began == phase && phase % 2 == 0));
            }

            await timer.WaitForNextTickAsync(Cancellation);
        }

        await probing;
        return samples;
    }
}
