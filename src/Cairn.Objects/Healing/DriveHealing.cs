using Cairn.Drives;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Healing;

/// <summary>Keeps one drive whole: runs when there is a reason, tries again while something is missing, then rests.</summary>
/// <remarks>
/// Reasons: the store starts, a drive comes or returns, a write missed the drive. Steps of a run: (1) a recovering
/// drive is rebuilt; (2) what the journals hold for it is brought; (3) a drive that was rebuilt votes again, not before
/// everything that could rest on its predecessor's promises is over. Ranges that its index has lost come before all this.
/// Concurrency: any caller may ask for a run; at most one goes on.
/// </remarks>
internal sealed class DriveHealing
{
    // Damaged rows that can be healed are healed within this many attempts.
    private const int MaxAttemptsWithoutSources = 4;

    private readonly StoreEngine _engine;
    private readonly DriveHandle _target;
    private readonly HealOptions _options;
    private readonly Job _job;
    private readonly WantedJob _run;
    private readonly DriveRebuild _rebuild;
    private readonly JournalCatchUp _catchUp;
    private readonly RangeRestore _ranges;
    private readonly JournalRestore _journal;
    private bool _isExpected;
    private volatile bool _isOwed;
    private bool _wasAbsent;
    private volatile int _attemptsWithoutSources;
    private string _obstacle = "";

    // Since when the run has seen it recovering without a break: it may be emptied while the run goes on.
    private long? _appeared;

    public DriveHealing(StoreEngine engine, DriveHandle target, HealOptions options, Action onRangeEnded)
    {
        _engine = engine;
        _target = target;
        _options = options;
        _job = engine.Jobs.Add("heal", target.Id.ToString());
        _run = new WantedJob(engine.Background, _job, HealAsync);
        _rebuild = new DriveRebuild(engine, _job);
        _catchUp = new JournalCatchUp(engine, new RegisterHealer(engine), _job);
        _journal = new JournalRestore(engine, target);
        Progress = new HealProgress(engine.Environment.Time);
        _ranges = new RangeRestore(engine, target, _job, Progress, onRangeEnded);
        _job.Measure = () => Progress.Activity == HealActivity.Idle
            ? default
            : new JobProgress(Progress.Progress, Progress.Remaining, Progress.WaitsFor);
    }

    public HealProgress Progress { get; }

    public DriveHandle Target => _target;

    /// <summary>A run goes on, or waits for its turn; it may find nothing to do.</summary>
    public bool IsBusy => _run.IsRunning;

    /// <summary>The rebuild keeps failing, and would fail even if the offline drives returned.</summary>
    public bool IsStuck => _attemptsWithoutSources >= MaxAttemptsWithoutSources;

    /// <summary>A write missed it, and this node has not looked after that yet.</summary>
    public bool IsOwed
    {
        get => _isOwed;
        set => _isOwed = value;
    }

    /// <summary>A run is to come soon.</summary>
    public bool IsExpected => Volatile.Read(ref _isExpected);

    /// <summary>A run is to come soon, because a write missed the drive; false when one is expected already.</summary>
    public bool TryExpect() => !Interlocked.Exchange(ref _isExpected, true);

    /// <summary>The run that was expected begins, or will not come.</summary>
    public void EndExpectation() => Volatile.Write(ref _isExpected, false);

    /// <summary>Called when a run that had something to do begins, begins to wait for its end, and ends.</summary>
    public Action<DriveHealing>? Changed { get; set; }

    public void Want() => _run.Want();

    /// <summary>Call this whenever the state of a drive has changed.</summary>
    public void ObserveState()
    {
        if (_engine.Absences.Observe(_target) is not null)
        {
            Volatile.Write(ref _wasAbsent, true);
        }
    }

    private async ValueTask<TimeSpan?> HealAsync(CancellationToken stopping)
    {
        _appeared = null;
        TimeSpan pause = _options.FirstRetry;
        while (_target.State is DriveState.Online or DriveState.Recovering && !await TryHealAsync(stopping))
        {
            // If the drive goes away now, this node must continue when it returns.
            IsOwed = true;
            bool lacksSources = _target.State == DriveState.Recovering && _rebuild.LacksSources(_target);
            _attemptsWithoutSources = lacksSources ? _attemptsWithoutSources + 1 : 0;
            bool isFull = _engine.Usages.Find(_target) is { IsFull: true };
            Progress.Retry($"another attempt: {(isFull ? "the drive is full; delete objects, or enlarge it" : _obstacle)}");
            await Task.Delay(pause, _engine.Environment.Time, stopping);
            Progress.GoOn();
            pause = new Backoff(_options.FirstRetry, _options.LastRetry).Next(pause);
        }

        if (_target.State is not (DriveState.Online or DriveState.Recovering))
        {
            // The drive may have gone away even before the first attempt.
            IsOwed = true;
        }

        _attemptsWithoutSources = 0;
        if (Progress.Activity != HealActivity.Idle)
        {
            Progress.End();
            Changed?.Invoke(this);
        }

        await _journal.StartIfNeededAsync(stopping);
        return null;
    }

    private async ValueTask<bool> TryHealAsync(CancellationToken stopping)
    {
        _obstacle = "too few drives are responding to restore everything";
        try
        {
            bool hasAllRanges = await _ranges.RunAsync(stopping);

            // (1)
            bool isRecovering = _target.State == DriveState.Recovering;
            if (Interlocked.Exchange(ref _wasAbsent, false) || !isRecovering || _appeared is null)
            {
                _target.BeginRest();
                _appeared = isRecovering ? _engine.Environment.Time.GetTimestamp() : null;
            }

            if (_appeared is { } appeared)
            {
                if (_engine.Environment.Time.GetElapsedTime(appeared) >= _engine.Options.OperationDeadline)
                {
                    _target.EndRest();
                }

                BeginRebuild();
                if (!await _rebuild.RunAsync(_target, Progress, stopping))
                {
                    return false;
                }
            }

            // (2)
            if (!await _catchUp.RunAsync(_target, Progress, stopping))
            {
                return false;
            }

            // (3)
            return (!isRecovering || await EndRecoveryAsync(stopping)) && hasAllRanges;
        }
        catch (HealInterruptedException interruption)
        {
            _obstacle = interruption.Message;
            return false;
        }
    }

    private void BeginRebuild()
    {
        if (Progress.Activity == HealActivity.Idle)
        {
            Progress.Begin(HealActivity.Rebuilding);
            Changed?.Invoke(this);
        }
        else
        {
            Progress.BeginPass();
        }
    }

    private async ValueTask<bool> EndRecoveryAsync(CancellationToken stopping)
    {
        TimeSpan rest = _engine.Options.OperationDeadline - _engine.Environment.Time.GetElapsedTime(_appeared!.Value);
        if (rest > TimeSpan.Zero)
        {
            Progress.Wait("operations that may have started on the drive it replaced", rest);
            Changed?.Invoke(this);
            await Task.Delay(rest, _engine.Environment.Time, stopping);
            Progress.GoOn();
        }

        // What missed the drive while it was being rebuilt stands in the journals.
        // A drive that was reopened in the meantime may have lost what the pass brought it.
        return await _catchUp.RunAsync(_target, Progress, stopping)
            && !Volatile.Read(ref _wasAbsent)
            && await _target.EndRecoveryAsync() == DriveFault.None;
    }
}
