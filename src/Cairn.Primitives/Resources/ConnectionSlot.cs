using System.Net;
using Cairn.Primitives.Memory;

namespace Cairn.Primitives.Resources;

/// <summary>One connection's place in the <see cref="ConnectionLimit"/>. Dispose it when the socket is closed.</summary>
/// <remarks>
/// Concurrency: requests update the slot without a lock. The limit may therefore close a connection just as a request arrives on it,
/// which clients must also expect from a keep-alive timeout.
/// </remarks>
public sealed class ConnectionSlot : IDisposable
{
    /// <summary>A client that moves less than this in <see cref="StallWatch.StallTime"/> is stalled.</summary>
    private const int MinProgressBytes = 16 << 10;

    private readonly ConnectionLimit _limit;
    private readonly Action _close;
    private readonly Func<ConnectionProgress?>? _readProgress;
    private int _requests;
    private (long Timestamp, long MovedBytes)? _blocked;

    internal ConnectionSlot(ConnectionLimit limit, IPAddress? peer, Action close, Func<ConnectionProgress?>? readProgress)
    {
        _limit = limit;
        _close = close;
        _readProgress = readProgress;
        Peer = peer;
        ChangedAt = limit.Time.GetTimestamp();
    }

    /// <summary>The current request, or else the last one, has valid credentials.</summary>
    public bool IsAuthenticated { get; private set; }

    /// <summary>The current request is waiting for the client to send more of its body.</summary>
    public bool IsWaitingForBody { get; set; }

    /// <summary>The share in which the current request holds memory; null if it holds none.</summary>
    public MemoryShare? HeldShare { get; set; }

    internal IPAddress? Peer { get; }

    internal bool IsBusy => Volatile.Read(ref _requests) > 0;

    /// <summary>The timestamp at which the connection was accepted, or a request last began or ended.</summary>
    internal long ChangedAt { get; private set; }

    public void BeginRequest()
    {
        ChangedAt = _limit.Time.GetTimestamp();
        if (Interlocked.Increment(ref _requests) == 1)
        {
            // A proxy sends the requests of many clients over one connection.
            IsAuthenticated = false;
        }
    }

    public void NoteAuthenticated() => IsAuthenticated = true;

    public void EndRequest()
    {
        ChangedAt = _limit.Time.GetTimestamp();
        if (Interlocked.Decrement(ref _requests) == 0)
        {
            HeldShare = null;
            IsWaitingForBody = false;
        }
    }

    /// <summary>Returns false if a long transfer must be refused, because the last connections are kept for short requests.</summary>
    public bool TryBeginTransfer() => _limit.TryBeginTransfer();

    public void Dispose() => _limit.Remove(this);

    internal void Close()
    {
        Dispose();
        _close();
    }

    /// <summary>Whether the client has yet to accept the end of a response. If so, the connection counts as just used.</summary>
    internal bool IsStillSending()
    {
        if (_readProgress?.Invoke() is not { HasUnsentBytes: true })
        {
            return false;
        }

        ChangedAt = _limit.Time.GetTimestamp();
        return true;
    }

    /// <summary>Returns for how long the calls of this method have seen the connection wait for its client. One caller at a time.</summary>
    internal TimeSpan MeasureStall()
    {
        if (_readProgress?.Invoke() is not { } progress || !(progress.HasUnsentBytes || IsWaitingForBody))
        {
            _blocked = null;
            return TimeSpan.Zero;
        }

        if (_blocked is { } since && since.Timestamp >= ChangedAt && progress.MovedBytes - since.MovedBytes < MinProgressBytes)
        {
            return _limit.Time.GetElapsedTime(since.Timestamp);
        }

        _blocked = (_limit.Time.GetTimestamp(), progress.MovedBytes);
        return TimeSpan.Zero;
    }
}
