using Cairn.Objects.Sites;

namespace Cairn.Federation.Transfers;

/// <summary>How many bytes may be requested on one connection to another site.</summary>
/// <remarks>
/// Rule: the window grows by each response until the round trip lengthens or its memory is spent. A late response sets it to the size
/// with which that response would have been on time. So many late responses shrink it no further than one, and the link stays full.
/// Transfers share it in proportion to their weights.
/// Concurrency: any caller.
/// </remarks>
internal sealed class TransferWindow
{
    public const long LeastBytes = 2 * PieceRange.MostBytes;

    /// <summary>It stands for the work and the memory that even an empty object needs.</summary>
    private const long LeastWeight = 32 << 10;

    /// <summary>This many large objects are fetched at once.</summary>
    private const int LargeAtOnce = 4;

    /// <summary>The first window suits this rate, because growing to it would take as long as most transfers.</summary>
    private const long AssumedBytesPerSecond = 160_000_000;

    private static readonly TimeSpan Slack = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private long? _bytes;
    private long _load;

    /// <summary>Returns the share of a window of a given size that a transfer claims.</summary>
    public static long WeightOf(long size, long window) => Math.Clamp(size, LeastWeight, Math.Max(LeastWeight, window / LargeAtOnce));

    /// <summary>Returns the window that keeps a link at a limited rate busy.</summary>
    public static long AtRate(long bytesPerSecond, TimeSpan roundTrip) =>
        bytesPerSecond == 0 ? long.MaxValue : (long)(bytesPerSecond * (roundTrip + Slack).TotalSeconds);

    /// <summary>Whether a response has taken so long that it must have queued behind others.</summary>
    public static bool IsLate(TimeSpan took, TimeSpan roundTrip) => took > AllowedAt(roundTrip);

    public long GetBytes(long most, TimeSpan roundTrip)
    {
        lock (_gate)
        {
            return Math.Clamp(_bytes ?? (long)(AssumedBytesPerSecond * (roundTrip + (Slack / 8)).TotalSeconds), LeastBytes, most);
        }
    }

    /// <param name="bytes">The size of the response.</param>
    /// <param name="windowThen">The window when the request was sent.</param>
    /// <param name="took">The time since then.</param>
    /// <param name="most">The limit that the memory sets.</param>
    /// <param name="roundTrip">The round trip of the idle link.</param>
    public void NoteResponse(int bytes, long windowThen, TimeSpan took, long most, TimeSpan roundTrip)
    {
        lock (_gate)
        {
            long present = GetBytes(most, roundTrip);
            _bytes = IsLate(took, roundTrip) ? Math.Min(present, (long)(windowThen * (AllowedAt(roundTrip) / took))) : present + bytes;
        }
    }

    /// <summary>Registers a transfer. A negative weight ends it.</summary>
    public void Add(long weight) => Interlocked.Add(ref _load, weight);

    /// <summary>Returns how far a registered transfer may read ahead.</summary>
    public long GetShare(long weight, long window) => (long)((double)window * weight / Math.Max(weight, Interlocked.Read(ref _load)));

    private static TimeSpan AllowedAt(TimeSpan roundTrip) => (roundTrip * 1.5) + Slack;
}
