namespace Cairn.Tables.Streaming;

/// <summary>Ignores a condition until it has lasted longer than Kafka needs to replace a leader.</summary>
internal sealed class ElectionGrace(TimeProvider time)
{
    // A broker's session expires after 9 seconds with KRaft, and after 18 with ZooKeeper.
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(30);

    private long? _since;

    /// <summary>Records an observation, and returns whether the condition has held for the whole period.</summary>
    public bool Persists(bool holds)
    {
        _since = holds ? _since ?? time.GetTimestamp() : null;
        return _since is { } since && time.GetElapsedTime(since) >= Duration;
    }
}
