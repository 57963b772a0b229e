using System.Collections.Concurrent;
using System.Text.Json;
using Cairn.Cluster.Questions;
using Cairn.Cluster.Transport;
using Cairn.Objects.Engine;

namespace Cairn.Objects.Changes;

/// <summary>Carries delivery tasks to other nodes, and runs the tasks that they send.</summary>
/// <remarks>
/// Invariants: a node stores nothing about the tasks of another node. It cancels them when the connection to that node ends.
/// Concurrency: any caller.
/// See: docs/design/change-log.md.
/// </remarks>
public sealed class DeliveryPeers
{
    /// <summary>Tasks share a connection with the calls of drives. This many bytes delay those calls by 17 ms at 1 Gbit/s.</summary>
    private const int MaxBytesPerNode = 2 << 20;

    /// <summary>A smaller request counts as this size, so that tasks take at most an eighth of the connection's call limit.</summary>
    private const int MinRequestBytes = MaxBytesPerNode / 512;

    /// <summary>A larger request would delay the calls of drives. Only a key with a huge number of versions or parts has one.</summary>
    private const int MaxRequestBytes = 1 << 20;

    private static readonly LinkOptions Link = new();

    /// <summary>Within this time, a running node notices that its connection is lost, and cancels the tasks that came over it.</summary>
    private static readonly TimeSpan CancelTime = Link.SilenceLimit + (2 * Link.PingPeriod);

    private readonly StoreEngine _engine;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, QuestionHandler> _handlers = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, int> _bytesInFlight = new(StringComparer.Ordinal);
    private volatile ClusterQuestions? _questions;
    private long _served;

    internal DeliveryPeers(StoreEngine engine) => _engine = engine;

    /// <summary>The number of tasks that this node has run for other nodes.</summary>
    internal long Served => Interlocked.Read(ref _served);

    internal TimeProvider Time => _engine.Environment.Time;

    /// <summary>Starts to exchange tasks with the other nodes. Until then, this node runs its own tasks and no others.</summary>
    public void Start(ClusterQuestions questions)
    {
        lock (_gate)
        {
            _questions = questions;
            foreach ((string topic, QuestionHandler handler) in _handlers)
            {
                questions.Answer(topic, handler);
            }
        }
    }

    /// <summary>Registers the handler for the tasks of other nodes. It declines a task by throwing an IOException.</summary>
    public void Serve<TRequest, TResponse>(
        DeliveryTopic<TRequest, TResponse> topic, Func<TRequest, CancellationToken, Task<TResponse>> run)
    {
        lock (_gate)
        {
            _handlers[topic.Name] = HandleAsync;
            _questions?.Answer(topic.Name, HandleAsync);
        }

        async ValueTask<byte[]> HandleAsync(ReadOnlyMemory<byte> bytes, CancellationToken abandoned)
        {
            try
            {
                // The handler starts on the thread that reads the connection.
                await Task.Yield();
                TRequest request = JsonSerializer.Deserialize(bytes.Span, topic.Request())!;
                TResponse response = await _engine.Background.RunAsync(token => run(request, token), abandoned);
                Interlocked.Add(ref _served, topic.IsTask ? 1 : 0);
                return JsonSerializer.SerializeToUtf8Bytes(response, topic.Response());
            }
            catch (Exception failure) when (failure is IOException or InvalidDataException or JsonException or OperationCanceledException)
            {
                // The requesting node repeats the task itself, and reports the failure if it recurs.
                return [];
            }
        }
    }

    /// <summary>Asks all other connected nodes, and returns the responses that arrive within a limit.</summary>
    public async Task<TResponse[]> AskOthersAsync<TRequest, TResponse>(
        DeliveryTopic<TRequest, TResponse> topic, TRequest request, TimeSpan limit, CancellationToken cancellationToken)
    {
        byte[] bytes = JsonSerializer.SerializeToUtf8Bytes(request, topic.Request());
        NodeAnswers<byte[]>[] answers = await Task.WhenAll(
            (_questions?.GetConnected() ?? []).Select(node => _questions!.AskAsync(topic.Name, bytes, limit, node, cancellationToken)));
        List<TResponse> responses = [];
        foreach ((_, byte[] response) in answers.SelectMany(answer => answer.Given))
        {
            responses.AddRange(response.Length == 0 ? [] : [JsonSerializer.Deserialize(response, topic.Response())!]);
        }

        return [.. responses];
    }

    /// <summary>Returns the other nodes that can take a task now.</summary>
    internal IEnumerable<string> GetAvailable() =>
        _questions?.GetConnected().Where(node => _bytesInFlight.GetValueOrDefault(node) < MaxBytesPerNode) ?? [];

    /// <summary>Runs a task on another node. There is no timeout, because a transfer can take hours and has its own timeouts.</summary>
    /// <returns>Null if the node has declined the task or is lost. It may have done any part of the task.</returns>
    internal async Task<TResponse?> TryCallAsync<TRequest, TResponse>(
        string node, DeliveryTopic<TRequest, TResponse> topic, TRequest request, CancellationToken stopping)
        where TResponse : class
    {
        byte[] bytes = JsonSerializer.SerializeToUtf8Bytes(request, topic.Request());
        if (bytes.Length > MaxRequestBytes)
        {
            return null;
        }

        int countedBytes = Math.Max(bytes.Length, MinRequestBytes);
        _bytesInFlight.AddOrUpdate(node, countedBytes, (_, sum) => sum + countedBytes);
        try
        {
            NodeAnswers<byte[]> answers = await _questions!.AskAsync(topic.Name, bytes, Timeout.InfiniteTimeSpan, node, stopping);
            if (answers.Given is [(_, { Length: > 0 } response)])
            {
                return JsonSerializer.Deserialize(response, topic.Response());
            }

            if (answers.Missing is [{ IsOlder: false }])
            {
                // The node may be cut off and still sending. A later change of the same key must not overtake its request.
                await Task.Delay(CancelTime, Time, stopping);
            }

            return null;
        }
        finally
        {
            _bytesInFlight.AddOrUpdate(node, 0, (_, sum) => sum - countedBytes);
        }
    }
}
