using System.Collections.Concurrent;

namespace Cairn.Testing;

/// <summary>The latest requests of a node. Any thread may use it.</summary>
internal sealed class RequestLog
{
    /// <summary>A request takes about 2 KiB with its headers, so the log stays near 200 MiB at most.</summary>
    private const int MaxRequests = 100_000;

    private readonly ConcurrentQueue<RecordedRequest> _requests = new();

    public void Add(RecordedRequest request)
    {
        _requests.Enqueue(request);
        if (_requests.Count > MaxRequests)
        {
            _requests.TryDequeue(out _);
        }
    }

    public RecordedRequest[] ToArray() => [.. _requests];

    public void Clear() => _requests.Clear();
}
