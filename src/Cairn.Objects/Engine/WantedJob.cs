using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Engine;

/// <summary>Background work that runs when somebody wants it, and never twice at once.</summary>
/// <remarks>
/// Invariant: after every wish a step begins that sees what there was at the wish. So a wish during a step has it followed by
/// another one.
/// Failure: a step that fails is tried again, as Job says. A store that is closing runs nothing; its next start has to ask again.
/// Concurrency: any caller.
/// </remarks>
/// <param name="background">Runs it.</param>
/// <param name="job">Says how it stands.</param>
/// <param name="step">Returns the pause before the next step; null: nothing is left until somebody wants it again.</param>
internal sealed class WantedJob(BackgroundWork background, Job job, Func<CancellationToken, ValueTask<TimeSpan?>> step)
{
    private readonly Lock _gate = new();
    private bool _isRunning;
    private bool _isWanted;

    /// <summary>It may find nothing to do.</summary>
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

        bool isLeft = true; // Also when the step fails.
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
