using Cairn.Primitives.Scheduling;

namespace Cairn.Primitives.Jobs;

/// <summary>Owns jobs and other work that no caller awaits, so that a shutdown can cancel the work and wait for it.</summary>
/// <remarks>
/// Failure: work must handle its own failures. An exception that escapes is a bug. It is reported at once, and does not prevent an
/// orderly shutdown.
/// Concurrency: any caller.
/// </remarks>
/// <param name="work">Runs the work.</param>
/// <param name="failed">Receives the exceptions that escape.</param>
public sealed class BackgroundWork(IWorkScheduler work, Action<Exception> failed) : IAsyncDisposable
{
    private const int Stopped = 1 << 30;

    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The amount of running work, plus Stopped once disposal has begun. Every write passes here, so there is no lock.
    private int _state;

    /// <summary>Is cancelled when disposal begins. Loops must then end, while short work may finish.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <summary>Starts work in the background. Returns false and does nothing once disposal has begun.</summary>
    public bool Start(Func<CancellationToken, Task> body)
    {
        if (!TryBegin())
        {
            return false;
        }

        work.Start(() => RunAsync(body));
        return true;
    }

    /// <summary>Runs work that the caller awaits. Disposal cancels the work and waits for it.</summary>
    /// <exception cref="OperationCanceledException">The caller has cancelled the work, or disposal has begun.</exception>
    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> body, CancellationToken cancellationToken)
    {
        if (!TryBegin())
        {
            throw new OperationCanceledException();
        }

        try
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, Stopping);
            return await body(either.Token);
        }
        finally
        {
            End();
        }
    }

    /// <summary>Registers work that the caller runs itself. If this returns true, the caller must call End afterwards.</summary>
    public bool TryBegin()
    {
        if (Interlocked.Increment(ref _state) < Stopped)
        {
            return true;
        }

        End();
        return false;
    }

    public void End()
    {
        if (Interlocked.Decrement(ref _state) == Stopped)
        {
            _drained.TrySetResult();
        }
    }

    /// <summary>Reports an exception of work that nobody awaits.</summary>
    public void NoteFailure(Exception failure) => failed(failure);

    /// <summary>Refuses new work, cancels Stopping, and waits until all work has ended. It may be called more than once.</summary>
    public async ValueTask DisposeAsync()
    {
        int before = Interlocked.Or(ref _state, Stopped);
        if (before == 0)
        {
            _drained.TrySetResult();
        }

        if (before >= Stopped)
        {
            await _drained.Task;
            return;
        }

        _stopping.Cancel();
        await _drained.Task;
        _stopping.Dispose();
    }

    private async Task RunAsync(Func<CancellationToken, Task> body)
    {
        try
        {
            await body(_stopping.Token);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // This is the normal way for a loop to end.
            return;
        }
#pragma warning disable CA1031 // Background work has no caller that could handle the exception.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            NoteFailure(failure);
        }
        finally
        {
            End();
        }
    }
}
