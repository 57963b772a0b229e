using System.Diagnostics.CodeAnalysis;
using Cairn.Drives.Os.Scheduling;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Os;

/// <summary>The threads on which one drive waits for its device.</summary>
/// <remarks>
/// Purpose: a call to a device that hangs never returns. With dedicated threads, a drive can block only its own
/// threads, and never the thread pool that all requests share. Each lane of the scheduler has its own threads, so that
/// an admitted call never waits for a thread behind another lane.
/// Concurrency: any caller. Calls may start in any order, except that those without a DeviceCall keep theirs.
/// Failure: work is refused as Busy when its queue is full, and as Offline after disposal.
/// </remarks>
internal sealed class DriveThreads : IDisposable
{
    private readonly ThreadQueue[] _lanes;
    private readonly ThreadQueue _immediate;
    private readonly DeviceScheduler? _device;
    private readonly DeviceUser _user;

    /// <param name="name">Shown by debuggers and in traces.</param>
    /// <param name="count">The maximum number of threads in each lane. All but one are started as needed.</param>
    /// <param name="limit">The maximum number of calls in each queue.</param>
    /// <param name="device">The scheduler of the device. Without one, all calls share one lane.</param>
    /// <exception cref="DriveIoException">Busy: the process cannot start another thread.</exception>
    public DriveThreads(string name, int count, int limit, DeviceScheduler? device = null)
    {
        _lanes = Array.ConvertAll(Enum.GetValues<DeviceLane>(), _ => new ThreadQueue(name, count, limit));
        _immediate = _lanes[(int)DeviceLane.Immediate];
        _device = device;
        _user = new DeviceUser(limit);
        if (!_immediate.TryEnsureThread())
        {
            throw new DriveIoException(DriveFault.Busy, "The process cannot start a thread; raise its limits on threads and open files.")
            {
                IsOutOfResources = true,
            };
        }
    }

    /// <summary>Whether the device has to seek. It is measured if there is a scheduler.</summary>
    public bool IsSlow
    {
        get => _device?.Seeks.IsSlow ?? field;
        init;
    }

    /// <inheritdoc cref="SeekDetector.MaySeek"/>
    public bool MaySeek => _device?.Seeks.MaySeek ?? IsSlow;

    /// <summary>Whether the scheduler of a slow device has nothing to do at the moment.</summary>
    public bool IsIdle => _device is { IsIdle: true };

    /// <summary>A thread holds this lock while it passes the pieces of one range to the kernel.</summary>
    /// <remarks>If the pieces of two ranges alternated in the disk's queue, each of them could cost a seek.</remarks>
    public Lock Requesting { get; } = new();

    /// <summary>Runs a single call, which may hang, on a thread of its own.</summary>
    /// <returns>The call's result, or <paramref name="otherwise"/> if it timed out.</returns>
    public static async Task<T> RunOnceAsync<T>(Func<T> work, T otherwise, TimeSpan limit, TimeProvider time)
    {
        using DriveThreads threads = new("cairn-probe", count: 1, limit: 1);
        Task<T> running = threads.RunAsync(work);
        return await running.EndsWithinAsync(limit, time) ? await running : otherwise;
    }

    /// <summary>Runs work without waiting for a turn, even if the caller is background work.</summary>
    /// <exception cref="DriveIoException">As thrown by the work; Busy; Offline.</exception>
    public Task<T> RunAsync<T>(Func<T> work)
    {
        TaskCompletionSource<T> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        FailIfRefused(_immediate.Add(() => Answer(work, answer)), answer);
        return answer.Task;
    }

    /// <exception cref="DriveIoException">As thrown by the work; Busy; Offline.</exception>
    public Task RunAsync(Action work) => RunAsync(WithResult(work));

    /// <summary>Runs work when the scheduler admits it. The caller's BackgroundScope decides on its class.</summary>
    /// <exception cref="DriveIoException">As thrown by the work; Busy; Offline.</exception>
    public Task<T> RunAsync<T>(DeviceCall call, Func<T> work)
    {
        if (_device is not { } device)
        {
            return RunAsync(work);
        }

        int share = BackgroundScope.CurrentShare;
        Func<T> measured = call.MovesData ? Measure(device, call, work) : work;
        return share != 0 || device.IsNeeded ? ScheduleAsync(device, call, share, measured) : RunAsync(measured);
    }

    /// <exception cref="DriveIoException">As thrown by the work; Busy; Offline.</exception>
    public Task RunAsync(DeviceCall call, Action work) => RunAsync(call, WithResult(work));

    /// <inheritdoc cref="DeviceScheduler.NoteLogWrite"/>
    public void NoteLogWrite() => _device?.NoteLogWrite();

    /// <summary>
    /// Ends the threads once the admitted work is done. It does not wait for them, because one may hang forever.
    /// </summary>
    public void Dispose()
    {
        Array.ForEach(_lanes, static lane => lane.Stop());
        _device?.Close(_user);
    }

    private static Func<bool> WithResult(Action work) => () =>
    {
        work();
        return true;
    };

    private static Func<T> Measure<T>(DeviceScheduler device, DeviceCall call, Func<T> work) => () =>
    {
        long? sleeps = device.Seeks.IsAlert ? LinuxCalls.CountSleeps() : null;
        double startMs = device.NowMs;
        T result = work();
        device.Seeks.Record(call, startMs, device.NowMs, sleeps is null || sleeps != LinuxCalls.CountSleeps());
        return result;
    };

    [SuppressMessage("Design", "CA1031", Justification = "The caller that awaits the work receives its exception.")]
    private static void Answer<T>(Func<T> work, TaskCompletionSource<T> answer)
    {
        try
        {
            answer.SetResult(work());
        }
        catch (Exception e)
        {
            answer.SetException(e);
        }
    }

    private static void FailIfRefused<T>(DriveFault fault, TaskCompletionSource<T> answer)
    {
        if (fault != DriveFault.None)
        {
            answer.SetException(new DriveIoException(
                fault,
                fault == DriveFault.Busy ? "The drive is overloaded: its I/O queue is full." : "The drive is closed."));
        }
    }

    // The closures are allocated here, where a lack of memory fails only the caller. Another call's thread
    // may start this one, and an exception there would end the process.
    private Task<T> ScheduleAsync<T>(DeviceScheduler device, DeviceCall call, int share, Func<T> work)
    {
        TaskCompletionSource<T> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        ScheduledCall? scheduled = null;
        Action run = () =>
        {
            Answer(work, answer);
            device.End(scheduled!);
        };
        scheduled = new ScheduledCall(_user, call, share, admitted =>
        {
            ThreadQueue lane = _lanes[(int)admitted.Lane];
            DriveFault fault = (lane.TryEnsureThread() ? lane : _immediate).Add(run);
            FailIfRefused(fault, answer);
            return fault == DriveFault.None;
        });
        FailIfRefused(device.TrySubmit(scheduled) ? DriveFault.None : DriveFault.Busy, answer);
        return answer.Task;
    }
}
