using Cairn.Primitives.Scheduling;

namespace Cairn.Primitives.Jobs;

/// <summary>One kind of background work, which outlives its failures and says how it stands.</summary>
/// <remarks>
/// Purpose: healing, moves, checks, sweeps and watches share one shape, so that none of them can end without a word.
/// Steps of a run: (1) do a step; (2) pause as long as the step wants, and begin again, until a step finds nothing left.
/// Failure: an exception that escapes a step is kept for operators and logged when the job begins to fail; the step is
/// tried again after a pause that doubles. A record that cannot be worked on is set aside and named; the step goes on.
/// Concurrency: one run at a time. Several workers of a step may work on records at once; anyone may ask for the status.
/// </remarks>
/// <param name="jobs">Where it belongs.</param>
/// <param name="name">The kind of work.</param>
/// <param name="drive">The drive that it is for; null when it is for the whole node.</param>
public sealed class Job(JobList jobs, string name, string? drive)
{
    /// <summary>Bounds memory and log: what is beyond it is left out without being named.</summary>
    private const int MostSetAside = 1000;

    private const int MostNamed = 10;

    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));

    /// <summary>Four times the longest pause between two attempts, which damaged objects have.</summary>
    private static readonly TimeSpan SetAsideMemory = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<object, (string Text, long Since)> _setAside = [];
    private JobState _state;
    private int _failures;
    private Exception? _failure;
    private DateTimeOffset? _failedAt;
    private DateTimeOffset? _ended;

    /// <summary>Asked whenever somebody wants to know how far the current run is.</summary>
    public Func<JobProgress> Measure { get; set; } = static () => default;

    private string FullName => drive is null ? name : $"{name} {drive}";

    public JobStatus GetStatus()
    {
        JobProgress progress = Measure();
        lock (_gate)
        {
            ForgetOld();
            return new JobStatus
            {
                Name = name,
                Drive = drive,
                State = _state,
                Progress = progress,
                Ended = _ended,
                Error = _failure is null ? null : ReasonOf(_failure),
                ErrorAt = _failedAt,
                SetAside = _setAside.Count,
                SetAsideNames = [.. _setAside.Values.Take(MostNamed).Select(record => record.Text)],
            };
        }
    }

    /// <summary>Does steps until one finds nothing left.</summary>
    /// <param name="step">Returns the pause before the next step; null: nothing is left.</param>
    /// <param name="stopping">The store is closing.</param>
    /// <exception cref="OperationCanceledException">The store is closing.</exception>
    public async Task RunAsync(Func<CancellationToken, ValueTask<TimeSpan?>> step, CancellationToken stopping)
    {
        while (await TakeStepAsync(step, stopping) is { } pause)
        {
            if (pause > TimeSpan.Zero) // (2)
            {
                await Task.Delay(pause, jobs.Time, stopping);
            }
        }
    }

    /// <summary>Does what a step has to do for one record. Whatever goes wrong with it concerns this record alone.</summary>
    /// <returns>False: the record was set aside.</returns>
    /// <exception cref="OperationCanceledException">The store is closing.</exception>
    public async ValueTask<bool> TryAsync(object record, Func<ValueTask> work, CancellationToken stopping)
    {
        try
        {
            await work();
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            await SetAsideAsync(record, failure);
            return false;
        }

        lock (_gate)
        {
            _setAside.Remove(record);
        }

        return true;
    }

    /// <summary>Something failed that is not tried again, since nobody waits for it.</summary>
    public void NoteFailure(Exception failure)
    {
        bool isNews;
        lock (_gate)
        {
            // Such failures have no end that could be told, so one a minute stands for all.
            DateTimeOffset now = jobs.Time.GetUtcNow();
            isNews = _failedAt is null || now - _failedAt > Retries.Max;
            _failedAt = isNews ? now : _failedAt;
            _failure = failure;
        }

        if (isNews)
        {
            Log.JobFails(jobs.Logger, failure, FullName, ReasonOf(failure));
        }
    }

    // (1)
    private async ValueTask<TimeSpan?> TakeStepAsync(
        Func<CancellationToken, ValueTask<TimeSpan?>> step, CancellationToken stopping)
    {
        lock (_gate)
        {
            _state = _failures > 0 ? JobState.Failing : JobState.Running;
        }

        TimeSpan? pause;
        try
        {
            pause = await step(stopping);
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            return Fail(failure);
        }

        int failures;
        lock (_gate)
        {
            (failures, _failures) = (_failures, 0);
            _state = pause == TimeSpan.Zero ? JobState.Running : JobState.Idle;
            _ended = pause is null ? jobs.Time.GetUtcNow() : _ended;
        }

        if (failures > 0)
        {
            Log.JobRecovered(jobs.Logger, FullName, failures);
        }

        return pause;
    }

    private TimeSpan Fail(Exception failure)
    {
        int failures;
        lock (_gate)
        {
            failures = ++_failures;
            _state = JobState.Failing;
            _failure = failure;
            _failedAt = jobs.Time.GetUtcNow();
        }

        if (failures == 1)
        {
            Log.JobFails(jobs.Logger, failure, FullName, ReasonOf(failure));
        }

        return Retries.After(failures);
    }

    private async ValueTask SetAsideAsync(object record, Exception failure)
    {
        string called = await jobs.DescribeAsync(record);
        bool isNews;
        lock (_gate)
        {
            ForgetOld();
            isNews = !_setAside.ContainsKey(record) && _setAside.Count < MostSetAside;
            if (isNews || _setAside.ContainsKey(record))
            {
                _setAside[record] = ($"{called}: {ReasonOf(failure)}", jobs.Time.GetTimestamp());
            }
        }

        if (isNews)
        {
            Log.RecordSetAside(jobs.Logger, failure, FullName, called, ReasonOf(failure));
        }
    }

    // Nobody works on a record that was removed, so nobody would take it off the list.
    private void ForgetOld()
    {
        foreach ((object record, (_, long since)) in _setAside.Count == 0 ? [] : _setAside.ToArray())
        {
            if (jobs.Time.GetElapsedTime(since) > SetAsideMemory)
            {
                _setAside.Remove(record);
            }
        }
    }

    private static string ReasonOf(Exception failure) =>
        failure is IOException ? failure.Message : $"{failure.GetType().Name}: {failure.Message}";
}
