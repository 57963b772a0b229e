namespace Cairn.Drives.Os.Scheduling;

/// <summary>Decides from the duration of calls whether a device has to seek.</summary>
/// <remarks>
/// Purpose: a loaded SSD responds as late as an idle hard disk, so latency alone cannot tell them apart. But the SSD
/// completes its calls in quick succession. The detector therefore sums the time between completions that the transfer
/// of the bytes does not explain.
/// Concurrency: any thread. A quick call on a fast device takes no lock.
/// See: Page, Continuous Inspection Schemes (1954), for the cumulative sum.
/// </remarks>
internal sealed class SeekDetector
{
    // A hard disk moves at most about this many bytes in a millisecond.
    private const double BytesPerMs = 250_000;

    // No hard disk seeks this quickly, and even a network volume on SSDs is quicker.
    private const double SeekMs = 2;

    // The sync of a new file takes at least two revolutions. An SSD without a protected cache takes up to half as long.
    private const double SyncMs = 16;

    // No hard disk flushes new data and commits a journal in less than one revolution.
    private const double FlushMs = 8;

    // About ten seeks make a device slow. There must be several, because any device can stall once.
    private const double SlowMs = 64;
    private const int MinSeeks = 8;

    // A slow device becomes fast after 256 quick calls, or after 4,096 consecutive hits in the page cache.
    private const double MaxMs = 512;
    private const double CachedMs = 0.125;

    private readonly Lock _gate = new();
    private double _excessMs;
    private double _lastEndMs;
    private double _writtenMs = double.PositiveInfinity;
    private int _seeks;
    private volatile bool _isSlow;

    public bool IsSlow => _isSlow;

    /// <summary>Whether the device is slow, or its last calls looked like seeks.</summary>
    /// <remarks>Readers act on this early sign, because the kernel's read-ahead would hide further seeks.</remarks>
    public bool MaySeek => _isSlow || Volatile.Read(ref _seeks) >= 2;

    /// <summary>Whether there is any sign of seeks. Until then, nobody needs to find out which calls slept.</summary>
    public bool IsAlert => Volatile.Read(ref _excessMs) > 0;

    /// <param name="call">The call that has ended.</param>
    /// <param name="startMs">When its thread began it.</param>
    /// <param name="endMs">When it ended.</param>
    /// <param name="hasSlept">False if it is known that the call only used the processor, or waited for one.</param>
    public void Record(DeviceCall call, double startMs, double endMs, bool hasSlept)
    {
        bool isQuick = endMs - startMs < (call.Kind == DeviceCallKind.Sync ? SyncMs : SeekMs);
        if (isQuick && !IsAlert)
        {
            return;
        }

        lock (_gate)
        {
            double change = -CachedMs;
            if (_isSlow && call == DeviceCall.Sync(0))
            {
                change = WeighFlush(startMs, endMs);
            }
            else if (hasSlept)
            {
                double seekMs = endMs - Math.Clamp(_lastEndMs, startMs, endMs) - (call.Bytes / BytesPerMs);
                _lastEndMs = endMs;
                _writtenMs = call.Kind == DeviceCallKind.Read ? _writtenMs : Math.Min(_writtenMs, endMs);
                change = Weigh(seekMs, isQuick);

                // Writes that end in bursts between stalls do not seek, although none of them is quick.
                _seeks /= isQuick || (call.Kind == DeviceCallKind.Write && seekMs < 0) ? 2 : 1;
            }

            Volatile.Write(ref _excessMs, Math.Clamp(_excessMs + change, 0, MaxMs));
            _seeks = IsAlert ? Math.Min(_seeks + (change > 0 ? 1 : 0), MinSeeks) : 0;
            _isSlow = IsAlert && (_isSlow || (_excessMs >= SlowMs && _seeks == MinSeeks));
        }
    }

    // An SSD on an overloaded machine can be taken for slow, and its quick flushes soon correct that. Only the first
    // sync after a write counts, because the others may find nothing left to flush.
    private double WeighFlush(double startMs, double endMs)
    {
        if (startMs < _writtenMs)
        {
            return 0;
        }

        _writtenMs = double.PositiveInfinity;
        return endMs - startMs < FlushMs ? -SyncMs - (_excessMs / 2) : SeekMs;
    }

    // Both states are sticky. A slow device gets larger pieces and seeks less, which must not make it fast again.
    private double Weigh(double seekMs, bool isQuick) => (isQuick, _isSlow) switch
    {
        (true, true) => -SeekMs,
        (true, false) => -SeekMs - (_excessMs / 2),
        (false, true) => seekMs - (SeekMs / 2),
        (false, false) => seekMs - SeekMs,
    };
}
