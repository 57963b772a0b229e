using System.Text;
using Cairn.SystemTests.Events;
using Confluent.Kafka;

namespace Cairn.Benchmarks.Tables;

/// <summary>Writes the same rows through a Kafka source and through batches of the row API, in turns.</summary>
/// <remarks>See: docs/performance.md.</remarks>
internal sealed class KafkaRows(TablesNode node)
{
    // When compressed, this many rows fit into the 5 MiB that the mock keeps of each partition.
    private const int Rows = 400_000, Partitions = 8;
    private const int Pairs = 6, WarmUps = 2, PollMs = 50;
    private const string Topic = "events";

    private static readonly (int Rows, int Clients)[] Shapes = [(1000, 8), (5000, 8), (10_000, 4)];
    private static readonly TimeSpan SourceTimeout = TimeSpan.FromMinutes(2);

    private int _tables;

    /// <summary>Compares the source with that of another build, which is started in this folder.</summary>
    public async Task CompareAsync(EventRows duck, string file, string folder, string program)
    {
        duck.Write(file, 0, Rows);
        using MockKafka kafka = new();
        Produce(kafka, File.ReadLines(file));
        await using TablesNode otherNode = await TablesNode.StartAsync(Directory.CreateDirectory(folder).FullName, program);
        node.SignInAsRoot();
        otherNode.SignInAsRoot();
        KafkaRows other = new(otherNode);
        List<(Sample Ours, Sample Other)> pairs = [];
        for (int pair = 0; pair < WarmUps + Pairs; pair++)
        {
            pairs.Add((await MeasureSourceAsync(kafka), await other.MeasureSourceAsync(kafka)));
        }

        pairs.RemoveRange(0, WarmUps);
        Cost.Report($"{Rows:N0} rows from Kafka against {program}", pairs.ConvertAll(pair => (pair.Ours.Total, pair.Other.Total)));
        TablesArea.Report("  until durable", "ms", pairs.ConvertAll(pair => (pair.Ours.DurableMs, pair.Other.DurableMs)));
    }

    public async Task MeasureAsync(EventRows duck, string file)
    {
        duck.Write(file, 0, Rows);
        string[] records = [.. File.ReadLines(file).Select(EventRows.ToRecord)];
        using MockKafka kafka = new();
        Produce(kafka, File.ReadLines(file));
        node.SignInAsRoot();

        // Both paths warm up, and then the row API gets the shape with which it is fastest.
        await MeasureBatchesAsync(records, Shapes[0]);
        await MeasureSourceAsync(kafka);
        Dictionary<(int Rows, int Clients), double> times = [];
        foreach ((int Rows, int Clients) shape in Shapes)
        {
            times[shape] = (await MeasureBatchesAsync(records, shape)).DurableMs;
        }

        (int Rows, int Clients) best = times.MinBy(time => time.Value).Key;
        List<Sample> source = [], batches = [];
        for (int turn = 0; turn < 2 * Pairs; turn++)
        {
            // Every second pair has the reverse order.
            if (turn % 4 is 0 or 3)
            {
                source.Add(await MeasureSourceAsync(kafka));
            }
            else
            {
                batches.Add(await MeasureBatchesAsync(records, best));
            }
        }

        Console.WriteLine($"{Rows:N0} rows from Kafka against batches of {best.Rows:N0} from {best.Clients} clients");
        Report("until durable", "rows a second", sample => Rows * 1000.0 / sample.DurableMs);
        Report("until in Parquet", "rows a second", sample => Rows * 1000.0 / sample.Total.ElapsedMs);
        Report("CPU time", "ms", sample => sample.Total.ProcessorMs);
        Report("peak memory", "MiB", sample => sample.PeakMiB);

        void Report(string what, string unit, Func<Sample, double> select) =>
            TablesArea.Report($"  {what}", unit, [.. source.Select(select).Zip(batches.Select(select))]);
    }

    private static void Produce(MockKafka kafka, IEnumerable<string> lines)
    {
        kafka.CreateTopic(Topic, Partitions);
        ProducerConfig config = new()
        {
            BootstrapServers = kafka.Address,
            CompressionType = CompressionType.Zstd,
            QueueBufferingMaxMessages = Rows,
            BatchNumMessages = 1000,
            LingerMs = 1000,
        };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        foreach ((int index, string line) in lines.Index())
        {
            producer.Produce(new TopicPartition(Topic, index % Partitions), new() { Value = line });
        }

        producer.Flush();
    }

    private async Task<Sample> MeasureSourceAsync(MockKafka kafka)
    {
        string table = $"t{++_tables}";
        Sample sample = await MeasureAsync(table, async () =>
        {
            using CancellationTokenSource timeout = new(SourceTimeout);
            var settings = JsonContent.Create(new { table, topic = Topic, brokers = kafka.Address });
            await node.SendAsync($"sources/{table}", settings, HttpMethod.Put);
            while (await node.ReadMetricAsync("miniodb_source_rows_total") < Rows)
            {
                await Task.Delay(PollMs, timeout.Token);
            }
        });
        await node.SendAsync($"sources/{table}", null, HttpMethod.Delete);
        return sample;
    }

    private Task<Sample> MeasureBatchesAsync(string[] records, (int Rows, int Clients) shape)
    {
        string table = $"t{++_tables}";
        byte[][] bodies = records.Chunk(shape.Rows)
            .Select(rows => $$"""{"table":"{{table}}","records":[{{string.Join(',', rows)}}]}""")
            .Select(Encoding.UTF8.GetBytes)
            .ToArray();
        return MeasureAsync(table, () => Parallel.ForEachAsync(
            bodies,
            new ParallelOptions { MaxDegreeOfParallelism = shape.Clients },
            async (body, _) => await node.SendAsync("data/batch", new ByteArrayContent(body))));
    }

    private async Task<Sample> MeasureAsync(string table, Func<Task> write)
    {
        GC.Collect();
        node.Process.ResetPeak();
        double durableMs = 0;
        Cost total = await Cost.MeasureAsync(node, async () =>
        {
            durableMs = await TablesArea.TimeAsync(write);
            await node.PostAsync($"tables/{table}/fold", new { });
        });
        Sample sample = new(durableMs, total, node.Process.ReadPeakMiB());
        string count = (await node.QueryAsync($"SELECT count(*) FROM {table}"))[0][0];
        if (count != $"{Rows}")
        {
            throw new InvalidOperationException($"The table {table} has {count} rows instead of {Rows}.");
        }

        // A compaction of this table would slow the next turn down.
        await node.PostAsync("query", new { sql = $"DROP TABLE {table}" });
        return sample;
    }

    private sealed record Sample(double DurableMs, Cost Total, double PeakMiB);
}
