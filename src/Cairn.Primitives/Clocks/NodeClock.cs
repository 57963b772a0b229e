using Microsoft.Extensions.Logging;

namespace Cairn.Primitives.Clocks;

/// <summary>The time of a node: the system clock, checked against the monotonic clock and the clocks of the other nodes.</summary>
/// <remarks>
/// Purpose: one wrong system clock must not date a write, end a lock or delete anything. Every part of a node reads this clock, so
/// none of them needs a check of its own.
/// (1) In a cluster, a step of the system clock has no effect by itself: the time continues on the monotonic clock. (2) When most
/// clocks agree, the node takes their time, whether or not its own clock is among them. (3) A single node takes every step, because
/// it cannot distinguish a wrong clock from a machine that was suspended. (4) The expiry time follows a forward step of the time only after
/// the step has lasted for <see cref="StepDelay"/>. (5) If the node starts long after the store's recorded time, the expiry time
/// continues from that record until an operator confirms the time or corrects the clock. (6) After a step back from a time
/// that was credible, new default retentions count from that time for <see cref="StepDelay"/>. (7) They never count from before
/// the floor, which continues the store's recorded floor on the monotonic clock, and rises to a time that has not stepped for a week.
/// Invariants: the expiry time is never later than the time. Timers and the monotonic clock are those of the system.
/// Concurrency: any caller. Reading the time takes no lock unless the system clock has stepped.
/// See: docs/design/clocks.md.
/// </remarks>
public sealed class NodeClock : TimeProvider
{
    /// <summary>Clocks that are this close count as equal. It is far above the error of a measurement, even on a busy node.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>This gives an operator time to correct a clock, and lets a laptop catch up within a working day.</summary>
    public static readonly TimeSpan StepDelay = TimeSpan.FromHours(6);

    /// <summary>A longer reading of both clocks was interrupted, and would look like a step.</summary>
    private static readonly TimeSpan MaxReadTime = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly ILogger _logger;
    private readonly bool _hasOthers;
    private readonly long _started;

    // An origin is the time that a clock would have shown at _started. It changes only when that clock steps.
    private volatile Setting _setting;
    private DateTimeOffset _expiryOrigin;
    private (DateTimeOffset Origin, TimeSpan Since)? _pendingStep;
    private (DateTimeOffset Origin, TimeSpan Since)? _stepBack;
    private DateTimeOffset? _recordedAtStart;
    private DateTimeOffset? _earliestOrigin;
    private volatile bool _isConfirmed;
    private TimeSpan _steadySince;
    private DateTimeOffset? _floorOrigin;
    private DateTimeOffset? _confirmation;
    private TimeSpan? _floorUsedAt;
    private bool _hasOverruledClock;

    // The record is kept only as long as it may still contradict the clock.
    private RecordedTime? _record;
    private bool _isRecordRead;

    /// <param name="system">The clocks and timers of the machine.</param>
    /// <param name="hasOthers">Whether the node belongs to a cluster. If so, nothing expires before <see cref="Compare"/>.</param>
    /// <param name="logger">Receives a line for each step and each correction.</param>
    public NodeClock(TimeProvider system, bool hasOthers, ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(system);
        Machine = system;
        _hasOthers = hasOthers;
        _logger = logger;
        _started = system.GetTimestamp();
        _expiryOrigin = ReadSystemOrigin();
        _setting = new Setting(_expiryOrigin, TimeSpan.Zero);
        _isConfirmed = !hasOthers;
    }

    /// <summary>The machine's own clock, without any correction.</summary>
    public TimeProvider Machine { get; }

    /// <summary>If true, nothing expires before the first call of <see cref="CompareWithRecord"/>.</summary>
    public bool NeedsRecord { get; init; }

    /// <summary>Whether the node has yet to read the store's recorded time.</summary>
    public bool AwaitsRecord => NeedsRecord && !Volatile.Read(ref _isRecordRead);

    /// <summary>The recorded time at which expiry is held back, or null if the record does not contradict the clock.</summary>
    public DateTimeOffset? HeldAt
    {
        get
        {
            DateTimeOffset now = GetUtcNow();
            lock (_gate)
            {
                return FindHold(now);
            }
        }
    }

    /// <summary>A time that has certainly passed, even if the clock is behind. It is null until the store has recorded one.</summary>
    public DateTimeOffset? Floor
    {
        get
        {
            lock (_gate)
            {
                RaiseFloorIfDue();
                return _floorOrigin + Elapsed;
            }
        }
    }

    /// <summary>Whether the floor has been needed within <see cref="StepDelay"/>.</summary>
    public bool IsFloorInUse
    {
        get
        {
            lock (_gate)
            {
                return Elapsed - _floorUsedAt < StepDelay;
            }
        }
    }

    /// <summary>Whether the time is before the floor. Either the clock is wrong, or it was wrong when the floor was recorded.</summary>
    public bool IsBehind => Floor - GetUtcNow() > StoredTime.MaxSkew;

    /// <summary>The floor if the clock is behind and this has affected a write, and otherwise null.</summary>
    public DateTimeOffset? OverrulingFloor => Volatile.Read(ref _hasOverruledClock) && IsBehind ? Floor : null;

    /// <summary>The time of the start or of the last step, or null if the clock is in doubt.</summary>
    /// <remarks>Whatever has a date in the future was written before this time.</remarks>
    public DateTimeOffset? SteadySince
    {
        get
        {
            bool isInDoubt = IsBehind || !_isConfirmed || AwaitsRecord;
            lock (_gate)
            {
                NoteSystemStep();
                return isInDoubt ? null : _setting.Origin + _steadySince;
            }
        }
    }

    /// <summary>Whether most clocks have agreed at least once. A single node needs no confirmation.</summary>
    public bool IsConfirmed => _isConfirmed;

    /// <summary>
    /// How far this node is ahead of the earliest clock, as long as the clocks have never agreed. It is zero once they have, and null
    /// before the first comparison.
    /// </summary>
    public TimeSpan? UnconfirmedLead
    {
        get
        {
            lock (_gate)
            {
                return _isConfirmed ? TimeSpan.Zero : _setting.Origin - _earliestOrigin;
            }
        }
    }

    /// <summary>How long expiry is delayed. Until the clock has first been compared, that is the time since the start.</summary>
    public TimeSpan ExpiryDelay => AwaitsRecord || UnconfirmedLead is null ? Elapsed : GetUtcNow() - GetExpiryTime();

    public override long TimestampFrequency => Machine.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => Machine.LocalTimeZone;

    private TimeSpan Elapsed => Machine.GetElapsedTime(_started);

    public override long GetTimestamp() => Machine.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        Machine.CreateTimer(callback, state, dueTime, period);

    public override DateTimeOffset GetUtcNow()
    {
        Setting setting = _setting;
        DateTimeOffset now = Machine.GetUtcNow();
        if (AreClose(now - Elapsed, setting.SystemOrigin))
        {
            return now + setting.Correction;
        }

        lock (_gate)
        {
            NoteSystemStep();
            return _setting.Origin + Elapsed;
        }
    }

    /// <summary>Takes the time on which more than half of the clocks agree, if there is one.</summary>
    /// <param name="others">What the system clocks of the other nodes showed at the timestamp. Pass a majority of the cluster.</param>
    /// <param name="timestamp">A reading of the monotonic clock.</param>
    public void Compare(IEnumerable<DateTimeOffset> others, long timestamp)
    {
        TimeSpan elapsed = Machine.GetElapsedTime(_started, timestamp);
        lock (_gate)
        {
            NoteSystemStep();
            DateTimeOffset own = _setting.SystemOrigin;
            DateTimeOffset[] origins = [.. others.Select(time => time - elapsed).Append(own).Order()];
            _earliestOrigin = origins[0];
            DateTimeOffset median = origins[origins.Length / 2];
            if (origins.Count(origin => AreClose(origin, median)) * 2 > origins.Length)
            {
                Adopt(median); // (2)
            }
        }
    }

    /// <summary>Compares the clock with the store's recorded time. Later calls can end a hold, but never begin one.</summary>
    /// <param name="record">Null if the store has recorded no time.</param>
    public void CompareWithRecord(RecordedTime? record)
    {
        DateTimeOffset now = GetUtcNow();
        lock (_gate)
        {
            bool isFirst = !_isRecordRead;
            _isRecordRead = true;
            _recordedAtStart = isFirst ? record?.Last : _recordedAtStart;
            _record = isFirst || _record is not null ? record : null;
            TakeFloor(record);
            if (FindHold(now) is { } last && isFirst)
            {
                ClockLog.ExpiryHeld(_logger, now, last);
            }
        }
    }

    internal DateTimeOffset GetExpiryTime()
    {
        DateTimeOffset now = GetUtcNow();
        lock (_gate)
        {
            EndPendingStepIfDue();
            DateTimeOffset origin = _isConfirmed ? _expiryOrigin : _earliestOrigin ?? DateTimeOffset.UnixEpoch;
            DateTimeOffset? held = AwaitsRecord ? DateTimeOffset.UnixEpoch : FindHold(now);
            DateTimeOffset certain = (held < origin ? held.Value : origin) + Elapsed;
            return now - certain > Tolerance ? certain : now;
        }
    }

    /// <summary>Returns the time as it would be without a recent step back, or the floor if that is later. Null means neither.</summary>
    internal DateTimeOffset? FindFormerTime()
    {
        DateTimeOffset now = GetUtcNow();
        lock (_gate)
        {
            _floorUsedAt = Elapsed;
            DateTimeOffset? former = FindFormerOrigin() + Elapsed;
            if (_floorOrigin + Elapsed is { } floor && floor - now > StoredTime.MaxSkew) // (7)
            {
                if (!_hasOverruledClock)
                {
                    ClockLog.ClockBehind(_logger, now, floor);
                }

                _hasOverruledClock = true;
                return former > floor ? former : floor;
            }

            _hasOverruledClock = false;
            return former - now > Tolerance ? former : null;
        }
    }

    private static bool AreClose(DateTimeOffset one, DateTimeOffset other) => (one - other).Duration() <= Tolerance;

    // (5) Until the clocks have agreed, the node may still adopt a time that the record contradicts.
    private DateTimeOffset? FindHold(DateTimeOffset now)
    {
        if (_record?.Doubts(now) == true)
        {
            return _record.Last;
        }

        _record = _isConfirmed && AreClose(now - Elapsed, _setting.Origin) ? null : _record;
        return null;
    }

    // (7)
    private void TakeFloor(RecordedTime? record)
    {
        if (record is null)
        {
            return;
        }

        if (_floorOrigin is not null && record.Confirmed != _confirmation)
        {
            _floorOrigin = null;
            _stepBack = null;
        }

        _confirmation = record.Confirmed;
        DateTimeOffset origin = record.Floor - Elapsed;
        _floorOrigin = _floorOrigin > origin ? _floorOrigin : origin;
    }

    private void RaiseFloorIfDue()
    {
        if (IsTrusted() && Elapsed - _steadySince >= RecordedTime.Precision && _floorOrigin < _expiryOrigin)
        {
            _floorOrigin = _expiryOrigin;
        }
    }

    private bool IsTrusted() => _isConfirmed && !AwaitsRecord && _record?.Doubts(_expiryOrigin + Elapsed) != true;

    private DateTimeOffset ReadSystemOrigin()
    {
        while (true)
        {
            TimeSpan before = Elapsed;
            DateTimeOffset now = Machine.GetUtcNow();
            if (Elapsed - before <= MaxReadTime)
            {
                return now - before;
            }
        }
    }

    private void NoteSystemStep()
    {
        DateTimeOffset system = ReadSystemOrigin();
        if (AreClose(system, _setting.SystemOrigin))
        {
            return;
        }

        ClockLog.SystemClockStepped(_logger, (system - _setting.SystemOrigin).TotalSeconds);
        TimeSpan correction = _hasOthers ? _setting.Origin - system : TimeSpan.Zero; // (1), (3)
        Set(new Setting(system, correction));
    }

    private void Adopt(DateTimeOffset agreed)
    {
        // A correction ends at half of the tolerance. Otherwise a clock that is just at the tolerance would step back and forth.
        DateTimeOffset own = _setting.SystemOrigin;
        bool isCorrected = _setting.Correction != TimeSpan.Zero;
        bool isOwnRight = (own - agreed).Duration() <= (isCorrected ? Tolerance / 2 : Tolerance);
        if (isOwnRight && isCorrected)
        {
            ClockLog.SystemClockUsed(_logger);
            Set(new Setting(own, TimeSpan.Zero));
        }
        else if (!isOwnRight && (_setting.Origin - agreed).Duration() > Tolerance / 2)
        {
            ClockLog.SystemClockIgnored(_logger, (own - agreed).TotalSeconds);
            Set(new Setting(own, agreed - own));
        }

        if (!_isConfirmed)
        {
            _isConfirmed = true;
            _expiryOrigin = _setting.Origin;
        }
    }

    // (4)
    private void Set(Setting setting)
    {
        EndPendingStepIfDue();
        RaiseFloorIfDue();
        NoteStepBack(setting.Origin);
        _steadySince = AreClose(setting.Origin, _setting.Origin) ? _steadySince : Elapsed;
        _setting = setting;
        if (!_isConfirmed || setting.Origin - _expiryOrigin <= Tolerance)
        {
            _expiryOrigin = setting.Origin;
            _pendingStep = null;
        }
        else if (_pendingStep is not { } step)
        {
            _pendingStep = (setting.Origin, Elapsed);
            ClockLog.ExpiryDelayed(_logger, (setting.Origin - _expiryOrigin).TotalSeconds, StepDelay.TotalHours);
        }
        else if (setting.Origin < step.Origin)
        {
            _pendingStep = (setting.Origin, step.Since);
        }
    }

    // (6) A step soon after the start usually corrects the clock, unless it goes back beyond the store's recorded time.
    private void NoteStepBack(DateTimeOffset origin)
    {
        bool isCredible = Elapsed >= StepDelay || _recordedAtStart - (origin + Elapsed) > Tolerance;
        if (IsTrusted() && isCredible && _expiryOrigin - origin > Tolerance && !(FindFormerOrigin() >= _expiryOrigin))
        {
            _stepBack = (_expiryOrigin, Elapsed);
            ClockLog.RetentionExtended(_logger, (_expiryOrigin - origin).TotalSeconds, StepDelay.TotalHours);
        }
    }

    private DateTimeOffset? FindFormerOrigin() => _stepBack is { } step && Elapsed - step.Since < StepDelay ? step.Origin : null;

    // A step that came during the delay of another one gets a delay of its own afterwards. A machine that is suspended every day
    // therefore lags behind, but keeps catching up.
    private void EndPendingStepIfDue()
    {
        if (_pendingStep is { } step && Elapsed - step.Since >= StepDelay)
        {
            _expiryOrigin = step.Origin;
            _pendingStep = AreClose(_setting.Origin, step.Origin) ? null : (_setting.Origin, Elapsed);
        }
    }

    /// <param name="SystemOrigin">The origin of the system clock since its last step.</param>
    /// <param name="Correction">What the node adds to the system clock.</param>
    private sealed record Setting(DateTimeOffset SystemOrigin, TimeSpan Correction)
    {
        public DateTimeOffset Origin => SystemOrigin + Correction;
    }
}
