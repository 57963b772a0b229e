namespace Cairn.Client.S3;

/// <summary>Shows whether a silent request may only be waiting for a connection that the client's other requests use.</summary>
/// <remarks>Concurrency: any thread.</remarks>
internal sealed class ClientTraffic(int maxConnections)
{
    private int _openRequests;
    private long _progressAtMs;

    public void Open() => Interlocked.Increment(ref _openRequests);

    public void Close() => Interlocked.Decrement(ref _openRequests);

    public void NoteProgress() => Volatile.Write(ref _progressAtMs, Environment.TickCount64);

    /// <summary>Whether requests are queued for connections, and any request has progressed within the given time.</summary>
    public bool HasMovingQueue(TimeSpan within) => Volatile.Read(ref _openRequests) > maxConnections
        && Environment.TickCount64 - Volatile.Read(ref _progressAtMs) < within.TotalMilliseconds;
}
