using System.Collections.Concurrent;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Scheduling;

namespace Cairn.Security.Limits;

/// <summary>This node's copy of the token buckets of one rule.</summary>
/// <remarks>Concurrency: any thread.</remarks>
public sealed class Allowance(LimitRule rule, TimeProvider time)
{
    /// <summary>Without a bandwidth limit, refused bodies are read at this rate, which takes a few percent of a core.</summary>
    private const long DiscardedBytesPerSecond = 32 << 20;

    /// <summary>This is more than the concurrent transfers of any common client.</summary>
    private const int MaxWaitingForMemory = 256;

    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(1);

    /// <summary>With a longer queue for bandwidth, new requests are refused before clients run into their timeouts.</summary>
    private static readonly TimeSpan MaxBacklog = TimeSpan.FromSeconds(5);

    private readonly TokenBucket _requests = new(time) { Burst = Burst };
    private readonly TokenBucket _bytes = new(time) { Burst = Burst };
    private readonly TokenBucket _discardedBytes = new(time) { Burst = Burst };
    private readonly ConcurrentDictionary<MemoryShare, MemoryShare> _memory = new();
    private long _unreportedRequests;
    private long _unreportedBytes;
    private long _refused;
    private int _heldRefusals;
    private long _delayTicks;

    public LimitRule Rule => rule;

    public long Refused => Volatile.Read(ref _refused);

    /// <summary>The total time for which transfers were delayed.</summary>
    public TimeSpan Delay => TimeSpan.FromTicks(Volatile.Read(ref _delayTicks));

    /// <summary>Returns this rule's part of a share from <see cref="Allowances.GetLimitedShare"/>.</summary>
    public MemoryShare GetPartOf(MemoryShare share) => _memory.GetOrAdd(share, static whole => whole.CreateFairPart(MaxWaitingForMemory));

    /// <returns>The number of refusals that are being delayed, including this one.</returns>
    internal int BeginRefusal()
    {
        Interlocked.Increment(ref _refused);
        return Interlocked.Increment(ref _heldRefusals);
    }

    internal void EndRefusal() => Interlocked.Decrement(ref _heldRefusals);

    internal bool TryTakeRequest()
    {
        if (_bytes.Reserve(0, rule.Limits.BytesPerSecond) > MaxBacklog || !_requests.TryTake(1, rule.Limits.RequestsPerSecond))
        {
            return false;
        }

        Interlocked.Increment(ref _unreportedRequests);
        return true;
    }

    internal void ReturnRequest()
    {
        _requests.Reserve(-1, rule.Limits.RequestsPerSecond);
        Interlocked.Decrement(ref _unreportedRequests);
    }

    /// <returns>How long to wait before transferring the bytes.</returns>
    internal TimeSpan ReserveBytes(long bytes)
    {
        TimeSpan delay = _bytes.Reserve(bytes, rule.Limits.BytesPerSecond);
        Interlocked.Add(ref _unreportedBytes, bytes);
        Interlocked.Add(ref _delayTicks, delay.Ticks);
        return delay;
    }

    /// <summary>The bodies of refused uploads have their own bucket. Otherwise retries could use up all of the bandwidth.</summary>
    internal TimeSpan ReserveDiscardedBytes(long bytes) =>
        _discardedBytes.Reserve(bytes, rule.Limits.BytesPerSecond > 0 ? rule.Limits.BytesPerSecond : DiscardedBytesPerSecond);

    internal Consumption TakeUnreported() =>
        new(rule, Interlocked.Exchange(ref _unreportedRequests, 0), Interlocked.Exchange(ref _unreportedBytes, 0));

    internal void Apply(Consumption elsewhere)
    {
        _requests.Reserve(elsewhere.Requests, rule.Limits.RequestsPerSecond);
        _bytes.Reserve(elsewhere.Bytes, rule.Limits.BytesPerSecond);
    }
}
