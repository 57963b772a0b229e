using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Usage;

/// <summary>The bytes under one storage limit: their last sum, and the writes that this node has admitted since.</summary>
/// <remarks>
/// Purpose: a write does not visit every bucket of its account, or every part of an incomplete upload.
/// Concurrency: any caller. A write that ends while the buckets are added up may count twice until the next sum, but is never missed.
/// </remarks>
internal sealed class SumLedger(TimeProvider time)
{
    /// <summary>A sum stays valid this many times as long as it took, so writes wait for sums a tenth of the time at most.</summary>
    private const int LifetimeFactor = 9;

    /// <summary>Buckets are not recounted more often than this.</summary>
    private static readonly TimeSpan MinLifetime = TimeSpan.FromSeconds(1);

    private readonly AsyncLock _summing = new();
    private readonly Lock _gate = new();
    private (long At, TimeSpan Lifetime)? _lastSum;
    private long _summedBytes;
    private long _writtenBytes;
    private long _reservedBytes;

    /// <summary>Replaces the sum if it is outdated.</summary>
    public async ValueTask<ObjectError> RefreshAsync(Func<ValueTask<ObjectResult<long>>> sumAsync)
    {
        using AsyncLock.Holder held = await _summing.AcquireAsync(CancellationToken.None);
        if (_lastSum is { } last && time.GetElapsedTime(last.At) < last.Lifetime)
        {
            return ObjectError.None;
        }

        long started = time.GetTimestamp();
        long includedBytes = Volatile.Read(ref _writtenBytes);
        ObjectResult<long> sum = await sumAsync();
        if (sum.IsOk)
        {
            _lastSum = (time.GetTimestamp(), MinLifetime + (time.GetElapsedTime(started) * LifetimeFactor));
            lock (_gate)
            {
                _summedBytes = sum.Value;
                _writtenBytes -= includedBytes;
            }
        }

        return sum.Error;
    }

    /// <summary>Whether the bytes fit into the quota; reserves them if asked.</summary>
    public bool Fits(long bytes, long quota, bool reserves)
    {
        lock (_gate)
        {
            bool fits = bytes <= quota - _summedBytes - _writtenBytes - _reservedBytes;
            _reservedBytes += fits && reserves ? bytes : 0;
            return fits;
        }
    }

    /// <summary>Ends a reservation. The write must already be visible to the next sum.</summary>
    public void Release(long bytes, bool isWritten)
    {
        lock (_gate)
        {
            _reservedBytes -= bytes;
            _writtenBytes += isWritten ? bytes : 0;
        }
    }
}
