using Cairn.Primitives.Memory;
using Cairn.Tables;
using Cairn.Tables.Topics;

namespace Cairn.Brokers;

/// <summary>Reads a topic with librdkafka, which is loaded when the first reader is opened.</summary>
/// <remarks>
/// Purpose: messages and metadata use separate clients. Kafka handles the requests of a connection in order, so a
/// request for offsets would otherwise wait behind a long poll.
/// Concurrency: calls that block run on threads of their own. The native clients are destroyed only after the last
/// operation has ended, even if its caller has stopped waiting.
/// </remarks>
public sealed class KafkaTopicReader : ITopicReader
{
    private const TaskCreationOptions OwnThread =
        TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;

    /// <summary>It is much longer than the election of a leader.</summary>
    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly List<Task> _operations = [];
    private readonly KafkaMetadataClient _metadata;
    private readonly KafkaFetcher _fetcher;
    private Task? _disposal;

    internal KafkaTopicReader(TopicAddress address, TimeSpan stallTimeout)
    {
        KafkaSourceOptions options = new(address);
        _metadata = new KafkaMetadataClient(options);
        _fetcher = new KafkaFetcher(options, new StallDetector(stallTimeout));
    }

    public long MemoryBytes { get; set; } = MemoryBudget.MinBytesWithTables;

    /// <summary>Does not wait for the brokers. It throws a TableException with Invalid for wrong settings.</summary>
    public static ITopicReader Open(TopicAddress address) => new KafkaTopicReader(address, StallTimeout);

    public Task<TopicDescription> DescribeAsync(CancellationToken cancellationToken) =>
        RunAsync(_metadata.Describe).WaitAsync(cancellationToken);

    public Task<IReadOnlyList<long>> FindOffsetsAsync(DateTimeOffset time, CancellationToken cancellationToken) =>
        RunAsync(() => _metadata.FindOffsets(time)).WaitAsync(cancellationToken);

    public Task<IReadOnlyList<MessageRun>> FetchAsync(
        IReadOnlyDictionary<int, long> offsets, long maxBytes, TimeSpan maxWait, CancellationToken cancellationToken) =>
        RunAsync<IReadOnlyList<MessageRun>>(
            () => _fetcher.Fetch(_metadata.Latest, offsets, maxBytes, MemoryBytes, maxWait, cancellationToken));

    public ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _disposal ??= Task.WhenAll(_operations).ContinueWith(
                _ =>
                {
                    _fetcher.Dispose();
                    _metadata.Dispose();
                },
                CancellationToken.None,
                TaskContinuationOptions.LongRunning,
                TaskScheduler.Default);
            return new ValueTask(_disposal);
        }
    }

    private Task<T> RunAsync<T>(Func<T> call)
    {
        lock (_gate)
        {
            if (_disposal is not null)
            {
                return Task.FromException<T>(
                    new TableException(TableError.Unavailable, "The connection to Kafka was closed. Try again."));
            }

            _operations.RemoveAll(earlier => earlier.IsCompleted);
            Task<T> operation = Task.Factory.StartNew(call, CancellationToken.None, OwnThread, TaskScheduler.Default);
            _operations.Add(operation);
            return operation;
        }
    }
}
