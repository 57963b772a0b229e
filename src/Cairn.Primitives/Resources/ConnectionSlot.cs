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

    // The time after ChangedAt until which TCP's backoff can explain a silence.
    private TimeSpan _excusedFor;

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
    /// While the node does not read, its kernel may drop the client's packets, and TCP doubles its pause after each attempt. An attempt
    /// may deliver only some of the lost packets. A user's client is therefore excused for twice as long as the node has kept it waiting,
    /// even if bytes arrive meanwhile.
    /// </remarks>
    internal TimeSpan MeasureStall()
    {
        if (_readProgress?.Invoke() is not { } progress)
        {
            return TimeSpan.Zero;
        }

        long now = _limit.Time.GetTimestamp();
        TimeSpan age = _limit.Time.GetElapsedTime(ChangedAt, now);
        if (_pause is null || _pause.Began < ChangedAt)
        {
            (_pause, _excusedFor) = (new Pause(now, progress.MovedBytes), TimeSpan.Zero);
        }
        else if (progress.MovedBytes - _pause.MovedBytes >= MinProgressBytes)
        {
            _pause = new Pause(now, progress.MovedBytes);
        }

        if (progress.HasUnsentBytes || (IsWaitingForBody && !progress.HasUnreadBytes))
        {
            _pause.BlockedSince ??= now;
            TimeSpan blocked = _limit.Time.GetElapsedTime(_pause.BlockedSince.Value, now);
            return IsAuthenticated && !progress.HasUnsentBytes && age - _excusedFor < blocked ? age - _excusedFor : blocked;
        }

        _pause.BlockedSince = null;
        if (progress.HasUnreadBytes)
        {
            // The wait may have begun just after the previous call, and may end just before the next one.
            TimeSpan end = age + (2 * (_limit.Time.GetElapsedTime(_pause.Began, now) + StallWatch.Period));
            _excusedFor = end > _excusedFor ? end : _excusedFor;
        }

        return TimeSpan.Zero;
    }

    /// <summary>A time in which the connection has moved next to nothing.</summary>
    private sealed record Pause(long Began, long MovedBytes)
    {
        /// <summary>The timestamp since which the node has been waiting for the client, if it is.</summary>
        public long? BlockedSince { get; set; }
    }
}
