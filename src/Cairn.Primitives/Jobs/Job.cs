namespace Cairn.Primitives.Jobs;

/// <summary>A background loop that survives failures and reports its status.</summary>
/// <remarks>
/// Purpose: the background loops of the store, of sites and of tables all run as jobs, so that none of them can fail unnoticed.
/// A run calls a step, waits for the delay that the step returns, and repeats until the step returns null.
/// Failure: if a step throws, the job keeps the error for operators, reports it, and retries the step as its policy says. If only one
/// record cannot be processed, the job skips and lists that record, and the step continues.
/// A step that an outage of the store explains (JobList.FindOutage) does not count as a failure: the job waits instead.
/// The node's health already reports the outage, and a failure's backoff would outlast it by as much as a minute.
/// Concurrency: one run at a time. A step may process several records concurrently, and any caller may read the status.
/// </remarks>
/// <param name="jobs">The list that the job belongs to.</param>
/// <param name="name">The kind of work.</param>
/// <param name="drive">The drive that the job works on, or null if it works for the whole node.</param>
/// <param name="policy">How the job waits, and who reports its failures.</param>
public sealed class Job(JobList jobs, string name, string? drive, JobPolicy policy)
{
    /// <summary>Limits memory use and log volume. Further records are skipped without being listed.</summary>
    private const int MostSetAside = 1000;

    private const int MostNamed = 10;

    /// <summary>Failures outside of steps have no recovery to log, so one log line per interval represents them all.</summary>
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    /// <summary>This is four times the longest delay between two attempts to repair a damaged object.</summary>
    private static readonly TimeSpan SetAsideMemory = TimeSpan.FromHours(1);

    /// <summary>A waiting job resumes within this time after the outage has ended.</summary>
    private static readonly TimeSpan OutagePoll = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<object, (string Text, long Since)> _setAside = [];
    private JobState _state;
    private int _failures;
    private int _waits;
    private string? _outage;
    private string? _error;
    private DateTimeOffset? _failedAt;
    private DateTimeOffset? _ended;

    /// <summary>Returns the progress of the current run. It is called whenever the status is read.</summary>
    public Func<JobProgress> Measure { get; set; } = static () => default;

    internal string Name => name;

    private string FullName => drive is null ? name : $"{name} {drive}";

    public JobStatus GetStatus()
    {
        JobProgress progress = Measure();
        lock (_gate)
        {
            ForgetOld();
            bool isRetrying = _state == JobState.Failing && policy.Report is not null;
            return new JobStatus
            {
                Name = name,
                Drive = drive,
                State = isRetrying ? JobState.Running : _state,
                Progress = progress with { Text = _outage ?? (isRetrying ? "retrying" : progress.Text) },
                Ended = _ended,
                Error = _error,
                ErrorAt = _failedAt,
                SetAside = _setAside.Count,
                SetAsideNames = [.. _setAside.Values.Take(MostNamed).Select(record => record.Text)],
            };
        }
    }

    /// <summary>Runs steps until one returns null.</summary>
    /// <param name="step">Returns the delay before the next step, or null when done.</param>
    /// <param name="stopping">Ends the run.</param>
    /// <exception cref="OperationCanceledException">The run was cancelled.</exception>
    public async Task RunAsync(Func<CancellationToken, ValueTask<TimeSpan?>> step, CancellationToken stopping)
    {
        while (await TakeStepAsync(step, stopping) is { } pause)
        {
            if (_outage is not null)
            {
                await WaitOutAsync(pause, stopping);
            }
            else if (pause > TimeSpan.Zero)
            {
                await (_failures == 0 && policy.WaitAsync is { } wait ? wait(pause, stopping) : Task.Delay(pause, jobs.Time, stopping));
            }
        }
    }

    /// <summary>Processes one record within a step. A failure affects only this record.</summary>
    /// <returns>False if the work failed and the record was skipped.</returns>
    /// <exception cref="OperationCanceledException">The run was cancelled.</exception>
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

    /// <summary>Records and logs a failure outside of any step. The failed work is not retried.</summary>
    public void NoteFailure(Exception failure)
    {
        bool isNews;
        lock (_gate)
        {
            DateTimeOffset now = jobs.Time.GetUtcNow();
            isNews = _failedAt is null || (now - _failedAt.Value).Duration() > LogInterval;
            _failedAt = isNews ? now : _failedAt;
            _error = ReasonOf(failure);
        }

        if (isNews)
        {
            Log.JobFails(jobs.Logger, failure, FullName, ReasonOf(failure));
        }
    }

    internal void NoteError(string error)
    {
        lock (_gate)
        {
            _error = error;
            _failedAt = jobs.Time.GetUtcNow();
        }
    }

    private async ValueTask<TimeSpan?> TakeStepAsync(
        Func<CancellationToken, ValueTask<TimeSpan?>> step, CancellationToken stopping)
    {
        lock (_gate)
        {
            _state = _failures > 0 && _outage is null ? JobState.Failing : JobState.Running;
        }

        // The step runs in any case, because the partitions that it needs may have their quorum.
        string? outage = jobs.FindOutage();
        TimeSpan? pause;
        try
        {
            pause = await step(stopping);
        }
        catch (Exception failure) when (!stopping.IsCancellationRequested)
        {
            // An outage may have begun or ended during the step.
            outage ??= jobs.FindOutage();
            return outage is not null && jobs.CanOutageCause(failure) ? Wait(outage) : Fail(failure);
        }

        int failures;
        lock (_gate)
        {
            (failures, _failures) = (_failures, 0);
            (_outage, _waits) = (null, 0);
            _state = pause == TimeSpan.Zero ? JobState.Running : JobState.Idle;
            _ended = pause is null ? jobs.Time.GetUtcNow() : _ended;
        }

        if (failures > 0 && policy.Report is { } report)
        {
            report(null);
        }
        else if (failures > 0)
        {
            Log.JobRecovered(jobs.Logger, FullName, failures);
        }

        return pause;
    }

    private TimeSpan Wait(string outage)
    {
        lock (_gate)
        {
            _state = JobState.Idle;
            _outage = outage;
        }

        return policy.RetryDelay(++_waits);
    }

    /// <summary>Waits for the end of the outage, but no longer than the backoff.</summary>
    private async Task WaitOutAsync(TimeSpan backoff, CancellationToken stopping)
    {
        TimeSpan left = backoff;
        do
        {
            await Task.Delay(left < OutagePoll ? left : OutagePoll, jobs.Time, stopping);
            left -= OutagePoll;
        }
        while (left > TimeSpan.Zero && jobs.FindOutage() is not null);
    }

    private TimeSpan Fail(Exception failure)
    {
        int failures;
        lock (_gate)
        {
            failures = ++_failures;
            _outage = null;
            _state = JobState.Failing;
            _error = ReasonOf(failure);
            _failedAt = jobs.Time.GetUtcNow();
        }

        if (policy.Report is { } report)
        {
            report(failure);
        }
        else if (failures == 1)
        {
            Log.JobFails(jobs.Logger, failure, FullName, ReasonOf(failure));
        }

        return policy.RetryDelay(failures);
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

    // A deleted record is never processed again, so its entry has to expire.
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
