using System.Diagnostics;
using System.Net.Security;
using System.Text;
using Cairn.Brokers;
using Cairn.SystemTests.Events;
using Cairn.Tables.Topics;

namespace Cairn.SystemTests.Tables;

/// <summary>A topic in a mock cluster, with a producer and a reader that keeps its offsets as a source does.</summary>
internal sealed class MockTopic : IAsyncDisposable
{
    public const string Name = "events";

    private KafkaTopicReader? _reader;

    public MockTopic(int partitions = 1, int brokers = 1)
    {
        Kafka = new MockKafka(brokers);
        Kafka.CreateTopic(Name, partitions);
        Producer = new Kcat(Kafka.Address, Name);
        Settings = new() { ["BROKERS"] = Kafka.Address };
        Offsets = Enumerable.Range(0, partitions).ToDictionary(partition => partition, _ => 0L);
    }

    /// <summary>Directs the reader to a stand-in instead of the mock.</summary>
    public MockTopic(StandInKafka standIn)
        : this(standIn.Partitions.Count) => Settings["BROKERS"] = standIn.Address;

    public MockKafka Kafka { get; }

    public Kcat Producer { get; }

    public Dictionary<string, string> Settings { get; }

    public Dictionary<int, long> Offsets { get; }

    public List<TopicMessage> Messages { get; } = [];

    public IEnumerable<string> Values => Messages.Select(message => Encoding.UTF8.GetString(message.Value!));

    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromMinutes(1);

    public ITopicReader Reader => _reader ??= new KafkaTopicReader(new TopicAddress(Name, Settings), StallTimeout);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public KafkaProxy StartProxy(SslServerAuthenticationOptions? tls = null)
    {
        KafkaProxy proxy = new(Kafka, tls);
        Settings["BROKERS"] = proxy.Address;
        return proxy;
    }

    public Task<TopicDescription> DescribeAsync() => Reader.DescribeAsync(Token);

    public async Task<IReadOnlyList<MessageRun>> FetchAsync(long maxBytes = 256 << 10)
    {
        IReadOnlyList<MessageRun> runs = await Reader.FetchAsync(Offsets, maxBytes, TimeSpan.FromSeconds(1), Token);
        foreach (MessageRun run in runs)
        {
            Offsets[run.Partition] = run.Next;
            Messages.AddRange(run.Messages);
        }

        return runs;
    }

    /// <summary>Fetches until the offsets of all partitions add up to a number.</summary>
    public async Task ReadToAsync(long total)
    {
        var clock = Stopwatch.StartNew();
        while (Offsets.Values.Sum() < total)
        {
            Assert.True(clock.Elapsed.TotalSeconds < 60, $"The reader is stuck at {string.Join(' ', Offsets)}.");
            await FetchAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_reader is not null)
        {
            await _reader.DisposeAsync();
        }

        Kafka.Dispose();
    }
}
