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
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopping = new();
    private int _running;
    private TaskCompletionSource? _drained;
    private bool _isStopped;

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
        lock (_gate)
        {
            if (_drained is not null)
            {
                return false;
            }

            _running++;
            return true;
        }
    }

    public void End()
    {
        TaskCompletionSource? drained = null;
        lock (_gate)
        {
            if (--_running == 0)
            {
                drained = _drained;
            }
        }

        drained?.TrySetResult();
    }

    /// <summary>Reports an exception of work that nobody awaits.</summary>
    public void NoteFailure(Exception failure) => failed(failure);

    /// <summary>Refuses new work, cancels Stopping, and waits until all work has ended. It may be called more than once.</summary>
    public async ValueTask DisposeAsync()
    {
        TaskCompletionSource drained;
        lock (_gate)
        {
            _drained ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            drained = _drained;
            if (_running == 0)
            {
                drained.TrySetResult();
            }
        }

        if (Interlocked.Exchange(ref _isStopped, true))
        {
            await drained.Task;
            return;
        }

        _stopping.Cancel();
        await drained.Task;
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
