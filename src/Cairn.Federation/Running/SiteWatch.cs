using Cairn.Federation.Formats;
using Cairn.Federation.Reporting;
using Cairn.Federation.Streams;

namespace Cairn.Federation.Running;

/// <summary>Runs this node's jobs for one other site while that site is a member, and reports the site's status.</summary>
internal sealed class SiteWatch(RunningSite running, SiteMember first) : IAsyncDisposable
{
    /// <summary>How often an idle job checks for work. The check reads only memory.</summary>
    private static readonly TimeSpan IdlePause = TimeSpan.FromMilliseconds(250);

    /// <summary>After a crash, the changes of at most this interval are merged again.</summary>
    private static readonly TimeSpan SavePause = TimeSpan.FromSeconds(1);

    private readonly SiteContext _site = running.Context;
    private readonly long _started = running.Context.Time.GetTimestamp();
    private readonly SiteStream _stream = new(running.Context, running.Links, running.Items, running.Intake, running.Comparisons);
    private readonly CancellationTokenSource _ended = new();
    private readonly List<Task> _jobs = [];
    private TimeSpan? _roundTrip;
    private SiteState _told;
    private volatile ComparisonCheckpoint? _comparison;
    private volatile JoinState? _join;

    /// <summary>True once this site has completed a resync from the other site.</summary>
    public bool WasCompared => _comparison?.Ended is not null;

    /// <summary>Describes the versions of the other site that this one has skipped, or is null.</summary>
    public string? Quarantined { get; private set; }

    private string Greeting => $"Contacting site {first.Name}";

    private string Following => $"Following the changes of site {first.Name}";

    private string Retrying => $"Retrying the quarantined versions of site {first.Name}";

    public void Start()
    {
        StartJob("site-heartbeat", Greeting, GreetAsync);
        StartJob("site-changes", Following, async (other, stopping) =>
        {
            bool isDue = IsDue(other);
            await (isDue ? _stream.StepAsync(other, stopping) : _site.IsWorker ? ValueTask.CompletedTask : _stream.DisposeAsync());
            return isDue ? TimeSpan.Zero : IdlePause;
        });
        StartJob("site-confirm", $"Confirming changes to site {first.Name}", async (other, stopping) =>
        {
            await (IsDue(other) ? _stream.SaveAsync(other, stopping) : ValueTask.CompletedTask);
            return SavePause;
        });

        // This is a separate job, because the stream of changes may be waiting for one of these buckets.
        StartJob("site-metadata", $"Replicating buckets and users from site {first.Name}", async (other, stopping) =>
        {
            _ = IsDue(other) ? await running.Items.FetchAsync(other, stopping) : null;
            return IdlePause;
        });
        StartJob("site-resync", $"Resyncing with site {first.Name}", async (other, stopping) =>
        {
            _comparison = await running.Comparisons.FindAsync(other.Id, stopping);
            return IsDue(other) && await running.Comparisons.StepAsync(other, stopping) ? TimeSpan.Zero : IdlePause;
        });
        StartJob("site-clashes", $"Reading the clashes with site {first.Name}", async (other, stopping) =>
        {
            _join = await running.Items.Guard.FindAsync(other, stopping);
            return IdlePause;
        });
        StartJob("site-quarantine", Retrying, RetryAsync);
    }

    /// <summary>Stops the jobs and waits until they have ended.</summary>
    public async ValueTask DisposeAsync()
    {
        _ended.Cancel();
        await Task.WhenAll(_jobs);
        await _stream.DisposeAsync();
        _ended.Dispose();
        running.Work.Forget(SlotIntake.WorkOf(first));
    }

    public MemberStatus GetStatus(SiteMember other)
    {
        (Greeting Greeting, TimeSpan Silence, TimeSpan Lead)? heard = running.Members.FindHeard(other.Id);
        (long Changes, DateTimeOffset? Oldest)? waiting = running.Backlog.Find(other.Id);
        DateTimeOffset now = _site.Time.GetUtcNow();
        StreamMeter meter = running.Traffic.MeterOf(other.Id);
        IReadOnlyList<string> items = running.Items.GetWaiting(other.Id);
        string? failure = running.Work.FindProblem(Greeting) ?? running.Work.FindProblem(Following);
        JoinState? join = _join;
        string? obstacle = running.Links.FindUnsupported(other) ?? running.Items.Guard.Describe(other, join);
        return new MemberStatus(other, StateOf(heard))
        {
            Clashes = [.. (join?.Clashes ?? []).Select(name => _site.Identities!.Describe(name))],
            Obstacle = obstacle,
            Version = heard?.Greeting.Version ?? "",
            LastSeen = now - heard?.Silence,
            RoundTrip = _roundTrip,
            ClockLead = heard?.Lead,
            Breaker = !running.Links.IsConnected(other) ? BreakerState.Open : failure is null ? BreakerState.Closed : BreakerState.HalfOpen,
            Problem = failure ?? obstacle ?? running.Work.FindProblem(SlotIntake.WorkOf(other)) ?? Quarantined
                ?? (items.Count == 0 ? null
                : running.Ledger.LastFailure is { } last && items.Any(item => last.StartsWith(item + ": ", StringComparison.Ordinal)) ? last
                : $"{items[0]} is waiting to be applied: its timestamp is in the future, a user that it refers to is missing, "
                    + "or a bucket of another account has the same name at this site."),
            Pending = waiting?.Changes,
            Behind = now - waiting?.Oldest is { Ticks: > 0 } age ? age : TimeSpan.Zero,
            Lag = ReplicationLag.Of(meter.GetLags()),
            Counts = meter.Counts,
            Comparing = _comparison is { Cursor: not null } run ? (run.Seen, run.Changed) : null,
            Compared = _comparison?.Ended,
        };
    }

    private SiteState StateOf((Greeting Greeting, TimeSpan Silence, TimeSpan Lead)? heard) =>
        (heard?.Silence ?? _site.Time.GetElapsedTime(_started)) > _site.Options.FailureAfter ? SiteState.Failed
        : heard?.Greeting is not { } greeting ? SiteState.Starting
        : greeting.IsLeaving ? SiteState.Leaving
        : greeting.IsJoining ? SiteState.Joining
        : SiteState.Active;

    private void StartJob(string kind, string activity, Func<SiteMember, CancellationToken, ValueTask<TimeSpan>> step) =>
        _jobs.Add(running.Work.RunJobAsync(
            $"{kind}:{first.Name}",
            activity,
            async stopping => running.Members.Last.Find(first.Id) is { } other ? await step(other, stopping) : IdlePause,
            _ended.Token));

    private bool IsDue(SiteMember other) => _site.IsWorker && running.Links.IsConnected(other);

    private async ValueTask<TimeSpan> RetryAsync(SiteMember other, CancellationToken stopping)
    {
        string? cause = IsDue(other) ? await running.Intake.RetryQuarantinedAsync(other, stopping) : null;
        QuarantinedVersion[] left = await running.Intake.Quarantine.ListAsync(other, stopping);
        Quarantined = left.Length == 0 ? null
            : FormattableString.Invariant($"{left.Length} version(s) of site {other.Name} could not be replicated. ")
                + $"Cairn retries them every minute. The first is {left[0].Name}. {cause}".TrimEnd();
        return Quarantine.RetryPeriod;
    }

    private async ValueTask<TimeSpan> GreetAsync(SiteMember other, CancellationToken stopping)
    {
        if (StateOf(running.Members.FindHeard(other.Id)) is var state && state != _told)
        {
            Log.SiteChanged(_site.Logger, other.Name, (_told = state).ToString().ToLowerInvariant());
        }

        long asked = _site.Time.GetTimestamp();
        await running.Links.CallAsync(other, SiteCalls.Hello, new SiteCalls.Nothing(), stopping);
        _roundTrip = _site.Time.GetElapsedTime(asked);
        return _site.Options.Heartbeat;
    }
}
