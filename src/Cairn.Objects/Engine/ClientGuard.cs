using System.Numerics;

namespace Cairn.Objects.Engine;

/// <summary>Measures what background work costs the clients, and limits its rate if that exceeds its share.</summary>
/// <remarks>
/// Purpose: processors, links and SSDs have no scheduler that knows background work, and a node cannot tell which of
/// them is the bottleneck. It can tell whether its clients advance faster without the work.
/// Steps: (1) Count the progress of the clients and of the work. (2) Pause the work, and count the clients' progress
/// again. (3) Their loss is proportional to the rate of the work, which gives the rate at which they lose the share.
/// Invariants: without clients that advance, nothing waits. Workers hold nothing, so one that hangs blocks no other.
/// Concurrency: any caller. The workers' calls drive the steps, so an idle node runs no timer.
/// See: docs/design/background-work.md.
/// </remarks>
/// <param name="time">The clock.</param>
/// <param name="countClients">Returns all progress of the clients so far, in units of about one request.</param>
internal sealed class ClientGuard(TimeProvider time, Func<double> countClients)
{
    /// <summary>A count of this size has a random error of about a tenth.</summary>
    private const int MinClientUnits = 100;

    /// <summary>After this much work, it costs little to let all workers come to a halt.</summary>
    private const int MinWorkUnits = 1024;

    /// <summary>On a slow link, that much work takes too long. After <see cref="LongRun"/>, this much is enough.</summary>
    private const int MinSlowWorkUnits = 32;

    /// <summary>Harmless work runs at least this many times as long as it pauses.</summary>
    private const int HarmlessRuns = 16;

    /// <summary>Limited work has to wait anyway, so it can pause more often.</summary>
    private const int LimitedRuns = 3;

    /// <summary>The weight of earlier measurements. A single one is too noisy.</summary>
    private const double Memory = 0.8;

    /// <summary>The limit rises slowly, so that a few lucky measurements cannot flood the clients.</summary>
    private const double MaxGrowth = 1.25;

    /// <summary>Pauses begin at multiples of this time of day, so that all nodes pause together.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan LongRun = TimeSpan.FromSeconds(5);

    /// <summary>This covers several time slices of the operating system.</summary>
    private static readonly TimeSpan MinQuiet = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan MaxQuiet = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(4);

    /// <summary>After this long without work or without clients, the measurements are outdated.</summary>
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(3);

    /// <summary>Timers are too coarse for shorter waits.</summary>
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(5);

    /// <summary>A waiting worker notices within this time that the limit has changed.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private double _charged;
    private double _granted;
    private long _calledAt;
    private long _tick;
    private Counts _advanced;
    private long _ticksPerRun = 1;
    private Counts _run = new(time.GetTimestamp(), countClients(), 0);
    private Counts? _pause;
    private Counts _quiet;
    private double _share;
    private bool _hasWaited;
    private Limit? _limit;

    /// <summary>Counts a finished piece of work.</summary>
    /// <param name="units">Its size, in units of about one small object.</param>
    /// <param name="share">The part of the clients' rate that it may take, between 0 and 1.</param>
    /// <returns>The worker's place in the queue, for <see cref="FindWait"/>.</returns>
    public double Charge(double units, double share)
    {
        lock (_gate)
        {
            double place = _charged;
            _charged += units;
            _share = Math.Max(_share, share);
            if (_pause is not null)
            {
                // This worker was busy until now, so the clients have not been alone.
                _quiet = Count();
            }

            return place;
        }
    }

    /// <returns>Zero if the worker may continue. Otherwise, the time after which it must ask again.</returns>
    public TimeSpan FindWait(double place)
    {
        lock (_gate)
        {
            Advance(Count());
            if (_pause is not null)
            {
                return MinQuiet / 4;
            }

            if (_limit is null || place <= _granted)
            {
                return TimeSpan.Zero;
            }

            _hasWaited = true;
            double seconds = (place - _granted) / _limit.Rate;
            return TimeSpan.FromSeconds(Math.Clamp(seconds, MinWait.TotalSeconds, MaxWait.TotalSeconds));
        }
    }

    private Counts Count() => new(time.GetTimestamp(), countClients(), _charged);

    private void Advance(Counts now)
    {
        TimeSpan gap = time.GetElapsedTime(_calledAt, now.At);
        _calledAt = now.At;
        long lastTick = _tick;
        _tick = time.GetUtcNow().UtcTicks / Tick.Ticks;
        _advanced = now.Clients == _advanced.Clients ? _advanced : now;
        if (gap > MaxGap || time.GetElapsedTime(_advanced.At, now.At) > MaxGap)
        {
            _limit = null;
            _ticksPerRun = 1;
            BeginRun(now);
        }

        if (_pause is { } pause)
        {
            ContinuePause(pause, now);
            return;
        }

        // The small credit makes up for timers that fire late.
        _granted = _limit is { Rate: var rate }
            ? Math.Min(_granted + (rate * gap.TotalSeconds), _charged + (rate * 2 * MinWait.TotalSeconds))
            : _charged;
        if (_tick / _ticksPerRun != lastTick / _ticksPerRun)
        {
            EndRun(now);
        }
    }

    // (1)
    private void BeginRun(Counts now)
    {
        _run = now;
        _pause = null;
        _share = 0;
        _hasWaited = false;
    }

    private void EndRun(Counts now)
    {
        TimeSpan run = time.GetElapsedTime(_run.At, now.At);
        if (run < Tick / 2)
        {
            return;
        }

        if (now.Clients == _run.Clients || ComputeRates(_run, now).Clients < _limit?.MinClientRate)
        {
            _limit = null;
            BeginRun(now);
        }
        else if (now.Clients - _run.Clients >= MinClientUnits
            && time.GetElapsedTime(_advanced.At, now.At) < Tick
            && now.Work - _run.Work >= (_limit is not null ? 1 : run < LongRun ? MinWorkUnits : MinSlowWorkUnits))
        {
            _pause = now;
            _quiet = now;
        }
    }

    // (2)
    private void ContinuePause(Counts pause, Counts now)
    {
        TimeSpan quiet = time.GetElapsedTime(_quiet.At, now.At);
        TimeSpan paused = time.GetElapsedTime(pause.At, now.At);
        bool isMeasured = quiet >= MaxQuiet || (quiet >= MinQuiet && now.Clients - _quiet.Clients >= MinClientUnits);
        if (!isMeasured && paused < MaxPause)
        {
            return;
        }

        if (isMeasured)
        {
            _limit = ComputeLimit(pause, now);
        }

        double ticks = paused * (_limit is null ? HarmlessRuns : LimitedRuns) / Tick;
        _ticksPerRun = BitOperations.RoundUpToPowerOf2((uint)Math.Ceiling(ticks));
        BeginRun(now);
    }

    // (3)
    private Limit? ComputeLimit(Counts pause, Counts now)
    {
        (double beside, double rate) = ComputeRates(_run, pause);
        double alone = ComputeRates(_quiet, now).Clients;
        double loss = Math.Max(-_share, 1 - (beside / alone));
        if (_limit is not { } last || (!_hasWaited && last.Rate > 2 * rate))
        {
            // A disk's scheduler already holds the loss at the share, and chance must not add a limit to that.
            double error = 2 * (1 - loss) / Math.Sqrt(now.Clients - _quiet.Clients);
            if (loss - error <= _share)
            {
                return null;
            }

            last = new Limit(rate, FullRate: rate, Losses: 0, Rates: 0, MinClientRate: 0);
        }

        // A measurement at a much higher rate, such as the first one, must not outweigh the later ones.
        double weight = Memory * Math.Min(1, rate / (1 - Memory) / last.Rates);
        double losses = (last.Losses * weight) + loss;
        double rates = (last.Rates * weight) + rate;
        double fair = losses > 0 ? _share * rates / losses : double.PositiveInfinity;

        // Clients that come in bursts can mislead every measurement, and must not stop the work.
        double fullRate = _hasWaited ? last.FullRate : rate;
        double next = Math.Max(Math.Min(fair, MaxGrowth * last.Rate), _share * fullRate / 4);
        return new Limit(next, fullRate, losses, rates, alone * (1 - _share) / 4);
    }

    private (double Clients, double Work) ComputeRates(Counts from, Counts to)
    {
        double seconds = time.GetElapsedTime(from.At, to.At).TotalSeconds;
        return ((to.Clients - from.Clients) / seconds, (to.Work - from.Work) / seconds);
    }

    private readonly record struct Counts(long At, double Clients, double Work);

    /// <param name="Rate">The units of work that are allowed in a second.</param>
    /// <param name="FullRate">The rate of the work before it was limited.</param>
    /// <param name="Losses">The weighted sum of the clients' losses.</param>
    /// <param name="Rates">The weighted sum of the rates that caused them.</param>
    /// <param name="MinClientRate">Below this rate, the load that needed the limit has ended.</param>
    private sealed record Limit(double Rate, double FullRate, double Losses, double Rates, double MinClientRate);
}
