namespace Cairn.Primitives.Memory;

/// <summary>Decides how many bytes of one transfer may be on their way, so that a long link stays full.</summary>
/// <remarks>
/// Purpose: the window is a multiple of what the transfer moves in one round trip of the link. If the transfer waits for anything
/// else, such as a full link, a disk or its client, that product is small and the window does not grow.
/// Invariants: one step is always admitted. Bytes beyond the reserved ones are admitted only if the spare memory has them free.
/// Concurrency: any caller.
/// See: Cardwell and others, "BBR: Congestion-Based Congestion Control", 2016.
/// </remarks>
/// <param name="limits">The sizes of the window.</param>
/// <param name="spare">Covers the bytes beyond the reserved ones. Without it, the window never grows.</param>
/// <param name="time">Measures the steps.</param>
/// <param name="getRoundTrip">Returns the time that an empty call takes on the link.</param>
public sealed class TransferWindow(WindowLimits limits, MemoryShare? spare, TimeProvider time, Func<TimeSpan> getRoundTrip)
{
    /// <summary>A window that is the only limit grows by this factor in each round trip.</summary>
    private const int Gain = 3;

    /// <summary>Each step is a message that the other node must keep, however small it is.</summary>
    private const int MaxSteps = 128;

    /// <summary>The rate that a link is assumed to have until the first step has arrived.</summary>
    private const double AssumedBytesPerSecond = 1e9;

    private readonly Lock _gate = new();
    private int _steps;
    private long _openBytes;
    private long _unleasedBytes;
    private long _arrivedBytes;
    private long? _windowBytes;
    private TimeSpan _quickest = TimeSpan.MaxValue;

    /// <summary>What the receiver can take beyond the reserved bytes, for all transfers of this node together. Null is no limit.</summary>
    public MemoryShare? Receiver { get; init; }

    /// <summary>Admits a step. Returns null if the caller must first wait for the end of an earlier one.</summary>
    public Admission? TryAdmit(int bytes)
    {
        lock (_gate)
        {
            long open = _openBytes + bytes;
            if (_steps > 0 && (_steps == MaxSteps || (open > limits.ReservedBytes && open > GetWindow())))
            {
                return null;
            }

            Admission admission = new(this, bytes, _arrivedBytes, time.GetTimestamp());
            if (_unleasedBytes == 0 || _unleasedBytes + bytes <= limits.ReservedBytes)
            {
                _unleasedBytes += bytes;
            }
            else if ((admission.Lease = spare?.TryReserve(bytes)) is null
                || (Receiver is not null && (admission.ReceiverLease = Receiver.TryReserve(bytes)) is null))
            {
                admission.Lease?.Dispose();
                return null;
            }

            _openBytes = open;
            _steps++;
            return admission;
        }
    }

    private long GetWindow() =>
        _windowBytes ?? (long)Math.Min(limits.InitialBytes, getRoundTrip().TotalSeconds * AssumedBytesPerSecond);

    private void NoteArrival(int bytes, long arrivedBefore, long started)
    {
        TimeSpan latency = time.GetElapsedTime(started);
        TimeSpan roundTrip = getRoundTrip();
        lock (_gate)
        {
            // A busy processor can delay the link's own measurement, but no step is quicker than the link.
            _quickest = latency < _quickest ? latency : _quickest;
            _arrivedBytes += bytes;
            double share = (double)Math.Min(roundTrip.Ticks, _quickest.Ticks) / Math.Max(1, latency.Ticks);
            long measured = (long)(Gain * (_arrivedBytes - arrivedBefore) * share);

            // Steps arrive in bursts, so one low measurement must not close the window.
            _windowBytes = Math.Min(limits.MaxBytes, Math.Max(measured, GetWindow() - (bytes / 2)));
        }
    }

    private void Release(int bytes, MemoryLease? lease, MemoryLease? receiverLease)
    {
        lease?.Dispose();
        receiverLease?.Dispose();
        lock (_gate)
        {
            _unleasedBytes -= lease is null ? bytes : 0;
            _openBytes -= bytes;
            _steps--;
        }
    }

    /// <summary>The place of one step in the window. Dispose it when the step's memory is free or is counted elsewhere.</summary>
    public sealed class Admission : IDisposable
    {
        private readonly int _bytes;
        private readonly long _arrivedBefore;
        private readonly long _started;
        private TransferWindow? _window;

        internal Admission(TransferWindow window, int bytes, long arrivedBefore, long started) =>
            (_window, _bytes, _arrivedBefore, _started) = (window, bytes, arrivedBefore, started);

        internal MemoryLease? Lease { get; set; }

        internal MemoryLease? ReceiverLease { get; set; }

        /// <summary>Reports that the step has succeeded, which measures the transfer.</summary>
        public void NoteArrival() => _window?.NoteArrival(_bytes, _arrivedBefore, _started);

        public void Dispose() => Interlocked.Exchange(ref _window, null)?.Release(_bytes, Lease, ReceiverLease);
    }
}
