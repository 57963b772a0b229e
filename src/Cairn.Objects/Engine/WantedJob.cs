using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Engine;

/// <summary>Background work that runs on request, and never runs twice at the same time.</summary>
/// <remarks>
/// Invariant: after every call of Want, a step begins that sees the state as of that call. A call during a step
/// therefore causes another step.
/// Failure: a failed step is retried as Job describes. A store that is closing runs nothing, so the work must be
/// requested again after the next start.
/// Concurrency: any caller.
/// </remarks>
/// <param name="background">Runs the job.</param>
/// <param name="job">Reports the status of the job.</param>
/// <param name="step">
/// Returns the delay before the next step, or null if there is nothing to do until the next request.
/// </param>
internal sealed class WantedJob(BackgroundWork background, Job job, Func<CancellationToken, ValueTask<TimeSpan?>> step)
{
    private readonly Lock _gate = new();
    private bool _isRunning;
    private bool _isWanted;

    /// <summary>The job is running, although it may find nothing to do.</summary>
    public bool IsRunning
    {
        get
        {
            lock (_gate)
            {
                return _isRunning;
            }
        }
    }

    public void Want()
    {
        lock (_gate)
        {
            _isWanted = true;
            if (_isRunning)
            {
                return;
            }

            _isRunning = true;
        }

        if (!background.Start(stopping => job.RunAsync(StepAsync, stopping)))
        {
            _isRunning = false;
        }
    }

    private async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        if (!TakeWish())
        {
            return null;
        }

        bool isLeft = true; // Work remains if the step throws.
        try
        {
            TimeSpan? pause = await step(stopping);
            isLeft = pause is not null;
            return pause ?? TimeSpan.Zero;
        }
        finally
        {
            lock (_gate)
            {
                _isWanted |= isLeft;
            }
        }
    }

    private bool TakeWish()
    {
        lock (_gate)
        {
            bool isWanted = _isWanted;
            _isWanted = false;
            _isRunning = isWanted;
            return isWanted;
        }
    }
}
