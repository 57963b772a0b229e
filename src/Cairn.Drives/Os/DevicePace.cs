using System.Diagnostics;

namespace Cairn.Drives.Os;

/// <summary>
/// Tracks whether a device has recently responded so fast that moving a call to another thread would take longer.
/// </summary>
/// <remarks>
/// Purpose: memory and the page cache respond in microseconds, which is less than two thread switches cost.
/// The decision depends on how often calls wait. A call is also slow if its thread is preempted, or if it searches a
/// large index on a slow processor. Another thread would not make such a call faster. So once calls take long enough to
/// matter, a call counts only if its thread went to sleep. Each sample is capped, so that one outlier decides nothing.
/// Limits: a device that hangs blocks the threads of the calls that run inline, so only a few are admitted at once.
/// Concurrency: any thread.
/// </remarks>
/// <param name="limit">The maximum number of calls that run inline at once.</param>
/// <param name="countSleeps">Returns how often the calling thread has gone to sleep.</param>
internal sealed class DevicePace(int limit, Func<long> countSleeps)
{
    // Switching to another thread and back takes 10 to 20 microseconds. A call that waits longer belongs on a drive's
    // thread.
    private static readonly long QuickTicks = Stopwatch.Frequency / 20_000;

    // With this cap, calls stop running inline when one in sixteen waits for a disk, or one in two for a fast device.
    private static readonly long MostTicks = 16 * QuickTicks;

    // With this weight, one call at the cap moves the average by a quarter of the threshold.
    private const int Weight = 64;

    private long _averageTicks;
    private int _entered;

    public DevicePace(int limit)
        : this(limit, LinuxCalls.CountSleeps)
    {
    }

    /// <summary>
    /// Creates an instance for reads. It admits more than one call, because a thread may be preempted during its call.
    /// It admits few enough that a device that hangs cannot exhaust the thread pool. If the pool has no other threads,
    /// it adds one within a second.
    /// </summary>
    public static DevicePace ForReads() => new(Math.Max(2, Environment.ProcessorCount / 4));

    /// <summary>Runs a read on the caller's thread if the device is fast, and otherwise on the drive's threads.</summary>
    public ValueTask<T> RunAsync<T>(DriveThreads threads, Func<T> call, long bytes = 0)
    {
        if (!TryEnter())
        {
            return new ValueTask<T>(
                RunOnThreadAsync(threads, call, static work => work(), call: DeviceCall.Read(bytes)));
        }

        using InlineCall inline = BeginInline();
        return ValueTask.FromResult(call());
    }

    /// <summary>Runs work that consists of one or more calls on the drive's threads, and measures it there.</summary>
    /// <remarks>The state spares the caller a closure. Work without a DeviceCall bypasses the scheduler.</remarks>
    public Task<T> RunOnThreadAsync<TState, T>(
        DriveThreads threads, TState state, Func<TState, T> work, int calls = 1, DeviceCall? call = null)
    {
        return call is { } scheduled ? threads.RunAsync(scheduled, Run) : threads.RunAsync(Run);

        T Run()
        {
            CallStart dequeued = Begin();
            T result = work(state);
            Record(dequeued, calls);
            return result;
        }
    }

    /// <summary>Starts to measure the consecutive calls that <see cref="TryEnter"/> has admitted.</summary>
    public InlineCall BeginInline(int calls = 1) => new(this, Begin(), calls);

    /// <summary>
    /// Admits a call to run on the caller's thread. After a success, the caller must call <see cref="Exit"/>,
    /// or dispose the result of <see cref="BeginInline"/>.
    /// </summary>
    public bool TryEnter()
    {
        if (Volatile.Read(ref _averageTicks) >= QuickTicks)
        {
            return false;
        }

        if (Interlocked.Increment(ref _entered) <= limit)
        {
            return true;
        }

        Interlocked.Decrement(ref _entered);
        return false;
    }

    /// <summary>Starts to measure a call, on the thread that makes it.</summary>
    /// <remarks>Counting sleeps takes a system call, so it is skipped while the average is far below the threshold.</remarks>
    public CallStart Begin() => new(Stopwatch.GetTimestamp(), Volatile.Read(ref _averageTicks) >= QuickTicks / 2 ? countSleeps() : null);

    /// <param name="start">The start of the first call.</param>
    /// <param name="calls">The number of consecutive calls.</param>
    public void Exit(CallStart start, int calls = 1)
    {
        Record(start, calls);
        Interlocked.Decrement(ref _entered);
    }

    /// <summary>
    /// Records the duration of a call, wherever it ran. A race loses a sample, which does not matter.
    /// </summary>
    public void Record(CallStart start, int calls = 1)
    {
        long ticks = Math.Min((Stopwatch.GetTimestamp() - start.Timestamp) / calls, MostTicks);
        if (start.Sleeps is { } sleeps && sleeps == countSleeps())
        {
            ticks = 0;
        }

        long average = Volatile.Read(ref _averageTicks);
        Volatile.Write(ref _averageTicks, average + ((ticks - average) / Weight));
    }

    /// <param name="Timestamp">When the call started.</param>
    /// <param name="Sleeps">How often its thread had slept by then; null if that was not counted.</param>
    public readonly record struct CallStart(long Timestamp, long? Sleeps);

    /// <summary>A call on the caller's thread. Disposing it records its duration and frees its place.</summary>
    public readonly ref struct InlineCall(DevicePace pace, CallStart start, int calls)
    {
        public void Dispose() => pace.Exit(start, calls);
    }
}
