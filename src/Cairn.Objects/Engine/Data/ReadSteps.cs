using Cairn.Primitives.Memory;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Data;

/// <summary>Keeps the next steps of a read in flight, as many as its window admits, and delivers them in order.</summary>
/// <remarks>
/// Ownership: the caller disposes the runs that it takes. Disposal waits for the others, and disposes them.
/// Concurrency: one caller.
/// </remarks>
internal sealed class ReadSteps : IAsyncDisposable
{
    private const int InitialWindowBytes = 2 << 20;
    private const int MaxWindowBytes = 32 << 20;

    /// <summary>This many steps fill the reserved window however short they are, because each may open shards.</summary>
    private const int MaxShortSteps = 4;

    private readonly Queue<Step> _started = new();
    private readonly IEnumerator<(PieceShards Shards, StripeRange Range)> _plan;
    private readonly TransferWindow _window;
    private readonly int _minStepBytes;
    private readonly CancellationToken _cancellationToken;

    /// <summary>Starts the first steps.</summary>
    /// <param name="environment">Supplies the memory and the clock.</param>
    /// <param name="plan">The steps, in order. It is enumerated only as far as the window reaches.</param>
    /// <param name="getRoundTrip">Returns the time that an empty call to the drives takes.</param>
    /// <param name="cancellationToken">Cancels all steps.</param>
    public ReadSteps(
        StoreEnvironment environment,
        IEnumerable<(PieceShards, StripeRange)> plan,
        Func<TimeSpan> getRoundTrip,
        CancellationToken cancellationToken)
    {
        MemoryBudget memory = environment.Memory;
        _window = new(new(memory.StepBytes, InitialWindowBytes, MaxWindowBytes), memory.Windows, environment.Time, getRoundTrip);
        _minStepBytes = memory.StepBytes / MaxShortSteps;
        _cancellationToken = cancellationToken;
        _plan = plan.GetEnumerator();
        HaveAllStarted = !_plan.MoveNext();
        StartMore();
    }

    public bool HaveAllStarted { get; private set; }

    public bool IsEmpty => _started.Count == 0;

    /// <summary>Waits for the steps that have started, and returns whether all of them have succeeded.</summary>
    public async ValueTask<bool> HaveArrivedAsync()
    {
        foreach (Step step in _started)
        {
            if (await step.Reading is null)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Waits for the next step. Its run is null if it has failed, and no further step may be taken then.</summary>
    public async ValueTask<(StripeRange Range, StripeRun? Run)> TakeAsync()
    {
        Step step = _started.Dequeue();
        StripeRun? run;
        using (step.Admission)
        {
            run = await step.Reading;
        }

        if (run is not null)
        {
            StartMore();
        }

        return (step.Range, run);
    }

    public async ValueTask DisposeAsync()
    {
        _plan.Dispose();
        while (_started.TryDequeue(out Step? step))
        {
            using (step.Admission)
            {
                await step.Reading.WithoutThrowing();
                if (step.Reading.IsCompletedSuccessfully)
                {
                    (await step.Reading)?.Dispose();
                }
            }
        }
    }

    private void StartMore()
    {
        for (; !HaveAllStarted; HaveAllStarted = !_plan.MoveNext())
        {
            (PieceShards shards, StripeRange range) = _plan.Current;
            if (_window.TryAdmit(Math.Max(range.ColumnLength * range.Shards.Count, _minStepBytes)) is not { } admission)
            {
                return;
            }

            _started.Enqueue(new Step(range, ReadAsync(shards, range, admission), admission));
        }
    }

    private async Task<StripeRun?> ReadAsync(PieceShards shards, StripeRange range, TransferWindow.Admission admission)
    {
        StripeRun? run = await shards.ReadAsync(range.ColumnOffset, range.ColumnLength, range.Shards, _cancellationToken);
        admission.NoteArrival();
        return run;
    }

    private sealed record Step(StripeRange Range, Task<StripeRun?> Reading, TransferWindow.Admission Admission);
}
