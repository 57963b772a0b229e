using System.Text;
using Cairn.Tables;
using Cairn.Tables.Topics;

namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>A Kafka topic in memory. It is thread-safe.</summary>
internal sealed class MemoryTopic
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly List<Partition> _partitions = [];
    private string _id = "";

    public MemoryTopic(int partitions = 1, string id = "first") => Recreate(partitions, id);

    public static TopicAddress Address { get; } = new("topic", new Dictionary<string, string> { ["BROKERS"] = "b:1" });

    public bool IsDown { get; set; }

    /// <summary>Limits the offsets that one fetch covers in a partition.</summary>
    public Func<int> ChooseRunLength { get; set; } = static () => int.MaxValue;

    /// <summary>Changes what the brokers report.</summary>
    public Func<TopicDescription, TopicDescription> Distort { get; set; } = static topic => topic;

    public void Recreate(int partitions, string id)
    {
        lock (_gate)
        {
            _id = id;
            _partitions.Clear();
            _partitions.AddRange(Enumerable.Range(0, partitions).Select(_ => new Partition()));
        }
    }

    public void AddPartition() => Change(() => _partitions.Add(new Partition()));

    public void Produce(int partition, string value, DateTimeOffset? time = null) =>
        Produce(partition, new TopicMessage(0, time, null, Encoding.UTF8.GetBytes(value)));

    /// <summary>Null takes an offset without a message, as the marker of a transaction does.</summary>
    public void Produce(int partition, TopicMessage? message) => Change(() =>
    {
        List<TopicMessage?> log = _partitions[partition].Log;
        log.Add(message is { } given ? given with { Offset = log.Count } : null);
    });

    /// <summary>Withholds the messages from an offset on, as an open transaction does. Null commits it.</summary>
    public void SetOpenTransaction(int partition, int? offset) => Change(() => _partitions[partition].OpenAt = offset);

    public void DeleteBefore(int partition, int offset) => Change(() => _partitions[partition].First = offset);

    /// <summary>Loses the newest messages, as in an unclean election. Only the next fetch notices it.</summary>
    public void Truncate(int partition, int end) => Change(() =>
    {
        _partitions[partition].Log.RemoveRange(end, _partitions[partition].Log.Count - end);
        _partitions[partition].IsTruncated = true;
    });

    /// <summary>Opens a reader, which fails while the topic is down or the given function returns true.</summary>
    public ITopicReader Open(TimeProvider time, Func<bool>? isCutOff = null) => new Reader(this, time, isCutOff);

    private void Change(Action change)
    {
        lock (_gate)
        {
            change();
        }
    }

    private List<MessageRun> Take(IReadOnlyDictionary<int, long> offsets, long maxBytes)
    {
        List<MessageRun> runs = [];
        foreach ((int number, long offset) in offsets)
        {
            Partition partition = _partitions.ElementAtOrDefault(number)
                ?? throw new TableException(TableError.Unavailable, "The partition does not exist.");
            if (offset < partition.First)
            {
                continue;
            }

            if (partition.IsTruncated)
            {
                partition.IsTruncated = false;
                runs.Add(new MessageRun(number, [], offset) { IsTruncated = true });
                continue;
            }

            List<TopicMessage> messages = [];
            long end = Math.Min(partition.Range.End, offset + ChooseRunLength());
            int next = (int)offset;
            while (next < end && maxBytes > 0)
            {
                if (partition.Log[next++] is { } message)
                {
                    messages.Add(message);
                    maxBytes -= message.SizeBytes;
                }
            }

            if (next > offset)
            {
                runs.Add(new MessageRun(number, messages, next));
            }
        }

        return runs;
    }

    private sealed class Partition
    {
        public List<TopicMessage?> Log { get; } = [];

        public int First { get; set; }

        public bool IsTruncated { get; set; }

        public int? OpenAt { get; set; }

        public OffsetRange Range => new(First, OpenAt ?? Log.Count) { Withheld = Log.Count - OpenAt ?? 0 };

        public long Find(DateTimeOffset time) =>
            Log.Skip(First).FirstOrDefault(message => message?.Time >= time)?.Offset ?? Log.Count;
    }

    private sealed class Reader(MemoryTopic topic, TimeProvider clock, Func<bool>? isCutOff) : ITopicReader
    {
        public long MemoryBytes { get; set; }

        public Task<TopicDescription> DescribeAsync(CancellationToken cancellationToken) => AskAsync(() =>
            topic.Distort(new(topic._id, topic._partitions.ConvertAll(partition => partition.Range))));

        public Task<IReadOnlyList<long>> FindOffsetsAsync(DateTimeOffset time, CancellationToken cancellationToken) =>
            AskAsync<IReadOnlyList<long>>(() => topic._partitions.ConvertAll(partition => partition.Find(time)));

        public async Task<IReadOnlyList<MessageRun>> FetchAsync(
            IReadOnlyDictionary<int, long> offsets, long maxBytes, TimeSpan maxWait,
            CancellationToken cancellationToken)
        {
            for (TimeSpan waited = TimeSpan.Zero; waited < maxWait; waited += Poll)
            {
                if (await AskAsync(() => topic.Take(offsets, maxBytes)) is [_, ..] runs)
                {
                    return runs;
                }

                await Task.Delay(Poll, clock, cancellationToken);
            }

            return [];
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private async Task<T> AskAsync<T>(Func<T> answer)
        {
            await Task.Yield();
            if (topic.IsDown || isCutOff?.Invoke() == true)
            {
                throw new TableException(TableError.Unavailable, "The brokers do not respond.");
            }

            lock (topic._gate)
            {
                return answer();
            }
        }
    }
}
