namespace Cairn.Cluster.Transport;

/// <summary>
/// Tracks which calls of a session have started or were canceled, so that a duplicated request runs only once.
/// </summary>
/// <remarks>
/// Calls are numbered from 1, and arrive almost in order.
/// Invariants: a number that is a full window or more below the highest one is treated as seen. A new call falls that
/// far behind only if its sender keeps losing the race for space in a full outbox.
/// Concurrency: one caller at a time.
/// </remarks>
internal sealed class SeenCalls
{
    private const int Window = 1 << 16;

    private readonly ulong[] _bits = new ulong[Window / 64];
    private ulong _highest;

    /// <summary>Returns whether a call is too old to tell if it was seen.</summary>
    public bool IsForgotten(ulong call) => call < _highest && _highest - call >= Window;

    /// <summary>Marks a call as seen. Returns false if it was seen before, or is too old to tell.</summary>
    public bool TryAdd(ulong call)
    {
        if (call > _highest)
        {
            Clear(_highest, call);
            _highest = call;
        }
        else if (IsForgotten(call) || (Word(call) & Bit(call)) != 0)
        {
            return false;
        }

        Word(call) |= Bit(call);
        return true;
    }

    private void Clear(ulong from, ulong to)
    {
        if (to - from >= Window)
        {
            Array.Clear(_bits);
            return;
        }

        for (ulong distance = to - from; distance > 0; distance--)
        {
            ulong call = from + distance;
            Word(call) &= ~Bit(call);
        }
    }

    private ref ulong Word(ulong call) => ref _bits[(int)(call % Window / 64)];

    private static ulong Bit(ulong call) => 1UL << (int)(call % 64);
}
