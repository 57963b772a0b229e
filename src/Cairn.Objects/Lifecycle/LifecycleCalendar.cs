using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Passes;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Lifecycle;

/// <summary>Starts the pass of each day after midnight, if a bucket has rules.</summary>
/// <remarks>
/// All nodes try, and the first one succeeds.
/// A clock that is wrong must not empty a bucket: (1) a node whose time the others have not confirmed starts nothing; (2) where
/// the last pass, or without one the rules, are more than two days back, or lie in the future, the calendar has jumped, or the store
/// was off. Then one night is left out, at least half a day long, so that somebody can set the clock right. This is written down: a
/// machine that is off at night would otherwise begin to wait at each start. A node that saw the days pass one after the other, as
/// during a pass that takes long, leaves out none.
/// Idle: on a store without rules a node reads the buckets and their settings once a day.
/// Concurrency: one step at a time.
/// </remarks>
internal sealed class LifecycleCalendar
{
    /// <summary>Days between two passes that need no explanation: one may be missed.</summary>
    private const int UsualGap = 2;

    /// <summary>For machines that are on once a week or a month: they would doubt each time.</summary>
    private const int GapAfterDoubt = 40;

    /// <summary>Of a day: how often to look at the clock, and how far it may run from the machine's steady one.</summary>
    private const int Looks = 24;

    private const string Doubt = "skipping a nightly run because the last known run was not on the previous night: check the clock";

    /// <summary>Soon after its start a node knows how its clock stands.</summary>
    private static readonly TimeSpan ClockPause = TimeSpan.FromMinutes(1);

    private readonly StoreEngine _engine;
    private readonly LifecycleDay _day;
    private readonly VersionPass _pass;
    private readonly BucketCatalog _catalog;
    private readonly RulesCatalog _rules;
    private readonly ClockGuard _clock;
    private readonly Job _job;
    private DateTimeOffset? _done;
    private (DateTimeOffset Time, long Steady)? _trusted;
    private string? _obstacle;

    public LifecycleCalendar(
        StoreEngine engine, LifecycleDay day, VersionPass pass, BucketCatalog catalog, RulesCatalog rules, ClockGuard clock)
    {
        _engine = engine;
        _day = day;
        _pass = pass;
        _catalog = catalog;
        _rules = rules;
        _clock = clock;
        _job = engine.Jobs.Add("calendar");
        _job.Measure = () => new JobProgress(null, null, _obstacle);
        engine.Background.Start(stopping => _job.RunAsync(StepAsync, stopping));
    }

    private TimeSpan LookPause => _day.Length / Looks;

    private async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        _obstacle = _clock.FindExpiryProblem();
        if (_obstacle is not null) // (1)
        {
            return ClockPause < LookPause ? ClockPause : LookPause;
        }

        DateTimeOffset now = _engine.Environment.Time.GetExpiryTime();
        DateTimeOffset midnight = _day.BeginOf(now);
        if (_done != midnight && await TryBeginAsync(midnight, now, stopping))
        {
            _done = midnight;
        }

        // Not all of the way to the next midnight at once: the clock may be set meanwhile. And a little beyond it, since timers leave out
        // what is less than a millisecond, and would end at once.
        TimeSpan left = midnight + _day.Length - now + TimeSpan.FromMilliseconds(1);
        return left < LookPause ? left : LookPause;
    }

    /// <returns>Nothing is left to do for this midnight.</returns>
    private async ValueTask<bool> TryBeginAsync(DateTimeOffset midnight, DateTimeOffset now, CancellationToken stopping)
    {
        ObjectResult<PassStatus> last = await _pass.ReadStatusAsync(stopping);
        if (last.Error is not (ObjectError.None or ObjectError.NoSuchDocument))
        {
            throw new IOException($"Cannot read when lifecycle rules last ran: {RecordFormatException.Explain(last.Error)}.");
        }

        if (last.Value is { Ended: null })
        {
            // Whoever started it may have died before anybody heard of it.
            _pass.Want();
        }

        string run = LifecycleVisitor.RunOf(midnight);
        if (last.Value?.Run == run)
        {
            _trusted = (now, _engine.Environment.Time.GetTimestamp());
            _obstacle = last.Value.IsSkipped ? Doubt : null;
            return true;
        }

        if (await FindRulesAsync(midnight, stopping) is not { } rules)
        {
            return true;
        }

        DateTimeOffset former = last.Value is { } pass ? LifecycleVisitor.MidnightOf(pass.Run) : _day.BeginOf(rules.Since);
        int usualGap = last.Value is { IsSkipped: true } ? GapAfterDoubt : UsualGap;
        bool isUsual = midnight >= former && midnight - former <= usualGap * _day.Length;
        if (!isUsual && !(_trusted is { } look && RunsEvenly(look, now))) // (2)
        {
            _obstacle = Doubt;
            DateTimeOffset skipped = midnight + _day.Length - now < _day.Length / 2 ? midnight + _day.Length : midnight;
            await _pass.SkipAsync(LifecycleVisitor.RunOf(skipped), stopping);
            return false;
        }

        _trusted = (now, _engine.Environment.Time.GetTimestamp());
        ObjectResult<PassStatus> started = await _pass.StartAsync(run, stopping);
        _obstacle = started.Error == ObjectError.NodesOutdated ? "waiting until all nodes are updated" : null;
        return started.IsOk && started.Value.Run == run;
    }

    /// <summary>Whether the clock was not set since an earlier look at it.</summary>
    private bool RunsEvenly((DateTimeOffset Time, long Steady) look, DateTimeOffset now) =>
        (now - look.Time - _engine.Environment.Time.GetElapsedTime(look.Steady)).Duration() <= LookPause;

    /// <summary>Rules that count for a midnight. A bucket whose rules cannot be read is named, and keeps no other one waiting.</summary>
    private async ValueTask<DatedRules?> FindRulesAsync(DateTimeOffset midnight, CancellationToken stopping)
    {
        IReadOnlyList<BucketEntry> buckets = await new BucketWalk(_engine).TryListAsync(stopping)
            ?? throw new IOException("Cannot list the buckets: too few drives are responding.");
        foreach (BucketEntry bucket in buckets.Where(bucket => bucket.Record is not null))
        {
            ObjectResult<DatedRules?> rules = default;
            await _job.TryAsync(
                RegisterNames.OfBucket(bucket.Name),
                async () =>
                {
                    ObjectResult<BucketDescription> found = await _catalog.FindAsync(bucket.Name, stopping);
                    rules = found.IsOk ? await _rules.FindAsync(found.Value, midnight, stopping) : found.Error;
                },
                stopping);
            if (rules.Error is not (ObjectError.None or ObjectError.NoSuchBucket))
            {
                throw new IOException("Cannot read the lifecycle rules of the buckets: too few drives are responding.");
            }

            if (rules.Value is { } present)
            {
                return present;
            }
        }

        return null;
    }
}
