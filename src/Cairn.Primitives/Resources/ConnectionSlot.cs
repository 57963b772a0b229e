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
    private Pause? _pause;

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

    /// <summary>Whether the end of a response or the next request is under way. If so, the connection counts as just used.</summary>
    internal bool IsStillInUse()
    {
        if (_readProgress?.Invoke() is not ({ HasUnsentBytes: true } or { HasUnreadBytes: true }))
        {
            return false;
        }

        ChangedAt = _limit.Time.GetTimestamp();
        return true;
    }

    /// <summary>Returns for how long the calls of this method have seen the connection wait for its client. One caller at a time.</summary>
    /// <remarks>
    /// While the node does not read, its kernel may drop the client's packets, and TCP doubles its pause after each attempt. A user's
    /// client may therefore stay silent for as long as the node has kept it waiting.
    /// </remarks>
    internal TimeSpan MeasureStall()
    {
        if (_readProgress?.Invoke() is not { } progress)
        {
            return TimeSpan.Zero;
        }

        long now = _limit.Time.GetTimestamp();
        if (_pause is null || _pause.Began < ChangedAt || progress.MovedBytes - _pause.MovedBytes >= MinProgressBytes)
        {
            _pause = new Pause(now, progress.MovedBytes);
        }

        if (progress.HasUnsentBytes || (IsWaitingForBody && !progress.HasUnreadBytes))
        {
            _pause.BlockedSince ??= now;
            TimeSpan blocked = _limit.Time.GetElapsedTime(_pause.BlockedSince.Value, now);
            return IsAuthenticated && !progress.HasUnsentBytes ? blocked - _pause.KeptWaiting : blocked;
        }

        _pause.BlockedSince = null;
        if (progress.HasUnreadBytes)
        {
            // The wait may have begun just after the previous call, and may end just before the next one.
            _pause.KeptWaiting = _limit.Time.GetElapsedTime(_pause.Began, now) + (2 * StallWatch.Period);
        }

        return TimeSpan.Zero;
    }

    /// <summary>A time in which the connection has moved next to nothing.</summary>
    private sealed record Pause(long Began, long MovedBytes)
    {
        /// <summary>The timestamp since which the node has been waiting for the client, if it is.</summary>
        public long? BlockedSince { get; set; }

        /// <summary>For how long the node has left the client's bytes unread.</summary>
        public TimeSpan KeptWaiting { get; set; }
    }
}
