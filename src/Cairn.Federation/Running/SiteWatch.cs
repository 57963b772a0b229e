using Cairn.Federation.Formats;
using Cairn.Federation.Items;
using Cairn.Federation.Reporting;
using Cairn.Federation.Running.Following;

namespace Cairn.Federation.Running;

/// <summary>Runs this node's jobs for one other site while that site is a member, and reports the site's status.</summary>
internal sealed class SiteWatch(RunningSite running, SiteMember first) : IAsyncDisposable
{
    /// <summary>A resync pauses while more versions than this are on their way.</summary>
    private const int MostQueued = 20_000;

    /// <summary>No later change waits for a page of a resync, so its small objects get more time than those of the log.</summary>
    private static readonly TimeSpan PagePatience = TimeSpan.FromSeconds(10);

    /// <summary>How often an idle job checks for work. The check reads only memory.</summary>
    public static readonly TimeSpan IdlePause = TimeSpan.FromMilliseconds(250);

    /// <summary>After a crash, the changes of at most this interval are merged again.</summary>
    private static readonly TimeSpan SavePause = TimeSpan.FromSeconds(1);

    private readonly SiteContext _site = running.Context;
    private readonly long _started = running.Context.Time.GetTimestamp();
    private readonly TransferQueue _queue = new(running);
    private readonly CancellationTokenSource _ended = new();
    private readonly List<Task> _jobs = [];
    private TimeSpan? _roundTrip;
    private SiteState _told;
    private volatile ComparisonCheckpoint? _comparison;
    private volatile JoinState? _join;

    /// <summary>True once this site has completed a resync from the other site.</summary>
    public bool WasCompared => _comparison?.Ended is not null;

    private SiteStream Stream => field ??= new(running, _queue);

    private string Greeting => $"Contacting site {first.Name}";

    private string Following => $"Following the changes of site {first.Name}";

    public void Start()
    {
        _ = Stream;
        StartJob("site-heartbeat", Greeting, GreetAsync);
        StartJob("site-changes", Following, async (other, stopping) =>
        {
            bool isDue = IsDue(other);
            await (_site.IsWorker ? Stream.LoadAsync(other.Id, stopping) : Stream.DisposeAsync());
            await (isDue ? Stream.StepAsync(other, stopping) : ValueTask.CompletedTask);
            return isDue ? TimeSpan.Zero : IdlePause;
        });
        StartJob("site-confirm", $"Confirming changes to site {first.Name}", async (other, stopping) =>
        {
            await (IsDue(other) ? Stream.SaveAsync(other, stopping) : ValueTask.CompletedTask);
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
            bool hasMore = IsDue(other) && !running.Problems.IsFull && _queue.Reader.Moving <= MostQueued
                && await running.Comparisons.StepAsync(other, offer => _queue.TakeAsync(other, offer, PagePatience, stopping), stopping);
            return hasMore ? TimeSpan.Zero : IdlePause;
        });
        StartJob("site-clashes", $"Reading the clashes with site {first.Name}", async (other, stopping) =>
        {
            _join = await running.Items.Guard.FindAsync(other, stopping);
            return IdlePause;
        });
        StartJob("site-queue", $"Counting the transfers from site {first.Name}", async (other, stopping) =>
        {
            await (_site.IsWorker ? ValueTask.CompletedTask : _queue.DisposeAsync());
            return _site.IsWorker ? await _queue.Reader.CountAsync(other, stopping) : IdlePause;
        });
        StartJob("site-transfers", $"Replicating objects from site {first.Name}", async (other, stopping) =>
            IsDue(other) && !running.Problems.IsFull ? await _queue.Reader.LoadAsync(other, stopping) : IdlePause);
    }

    /// <summary>Stops the jobs and waits until they have ended.</summary>
    public async ValueTask DisposeAsync()
    {
        _ended.Cancel();
        await Task.WhenAll(_jobs);
        await Stream.DisposeAsync();
        await _queue.DisposeAsync();
        _ended.Dispose();
    }

    /// <summary>Only the node that follows the other site knows this.</summary>
    public SiteProgress GetProgress()
    {
        // The time is read first, because a state is queued before the time passes it.
        DateTimeOffset? complete = Stream.Complete;
        string? endedExcuse = Stream.EndedExcuse;
        QueueReader.Census? queued = _queue.Reader.Length;
        IEnumerable<string> waiting = running.Items.GetWaiting(first.Id).Select(BucketNamesakes.ItemOf).OfType<string>();
        return new SiteProgress
        {
            IsLoaded = queued is not null && Stream.IsLoaded,
            Complete = queued is null ? null : complete,
            EndedExcuse = endedExcuse,
            IsResyncing = _comparison is not { HoldsBack: false },
            Queued = queued?.Count ?? 0,
            QueuedBytes = queued?.Bytes ?? 0,
            Oldest = queued?.Oldest,
            Problems = _queue.Reader.Problem is { } problem ? [problem] : [],
            Unsettled = [.. waiting.Select(BucketNamesakes.BucketOf).Distinct()],
            Clashes = running.Items.GetClashes(first.Id),
        };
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
        SiteProgress progress = running.ProgressOf(other.Id);
        string[] buckets = [.. (progress.Clashes ?? []).Select(bucket => Site.BucketClash + bucket)];
        string? obstacle = running.Links.FindUnsupported(other) ?? running.Items.Guard.Describe(other, join) ?? (buckets.Length == 0 ? null
            : $"Site {other.Name} has buckets of the same names that were created separately and have other policies or rules: "
                + $"{string.Join(", ", buckets)}. Nothing in them is replicated or expires. Run 'cairn admin site keep NAME' at the "
                + "site whose settings should apply to the objects of both.");
        (Receipt Receipt, TimeSpan Age)? receipt = running.Members.FindReceipt(other.Id);
        TimeSpan inLog = now - waiting?.Oldest is { Ticks: > 0 } age ? age : TimeSpan.Zero;
        TimeSpan inQueue =
            receipt is { Receipt.BehindMs: > 0 } told ? TimeSpan.FromMilliseconds(told.Receipt.BehindMs) + told.Age : default;
        return new MemberStatus(other, StateOf(heard))
        {
            Clashes = [.. (join?.Clashes ?? []).Select(name => _site.Identities!.Describe(name)), .. buckets],
            Obstacle = obstacle,
            Version = heard?.Greeting.Version ?? "",
            LastSeen = now - heard?.Silence,
            RoundTrip = _roundTrip,
            ClockLead = heard?.Lead,
            Breaker = !running.Links.IsConnected(other) ? BreakerState.Open : failure is null ? BreakerState.Closed : BreakerState.HalfOpen,
            Problem = failure ?? obstacle ?? (progress.Problems is [var stuck, ..] ? stuck : null)
                ?? (items.Count == 0 ? null
                : running.Ledger.LastFailure is { } last && items.Any(item => last.StartsWith(item + ": ", StringComparison.Ordinal)) ? last
                : $"{items[0]} is waiting to be applied: its timestamp is in the future, a user that it refers to is missing, "
                    + "or a bucket of another account has the same name at this site."),
            Pending = waiting?.Changes + (receipt?.Receipt.Queued ?? 0),
            QueuedBytes = receipt?.Receipt.QueuedBytes ?? 0,
            Behind = inLog > inQueue ? inLog : inQueue,
            Complete = progress.Whole,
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
            async stopping =>
            {
                if (running.Members.Last.Find(first.Id) is not { } other)
                {
                    return IdlePause;
                }

                TimeSpan pause = await step(other, stopping);
                if (!running.Links.IsConnected(other))
                {
                    // Without a connection, the step did nothing, so the log must not announce a recovery.
                    running.Work.Forget(activity);
                }

                return pause;
            },
            _ended.Token));

    private bool IsDue(SiteMember other) => _site.IsWorker && running.Links.IsConnected(other);

    private async ValueTask<TimeSpan> GreetAsync(SiteMember other, CancellationToken stopping)
    {
        if (StateOf(running.Members.FindHeard(other.Id)) is var state && state != _told)
        {
            _told = state;
            Log.SiteChanged(_site.Logger, other.Name, state switch
            {
                SiteState.Leaving => "shutting down",
                SiteState.Failed => "unreachable",
                _ => state.ToString().ToLowerInvariant(),
            });
        }

        if (running.Links.IsStarting(running.Members.AddressesOf(other)))
        {
            return IdlePause;
        }

        long asked = _site.Time.GetTimestamp();
        await running.Links.CallAsync(other, SiteCalls.Hello, new SiteCalls.Nothing(), stopping);
        _roundTrip = _site.Time.GetElapsedTime(asked);
        running.Traffic.MeterOf(other.Id).NoteRoundTrip(_roundTrip.Value);
        return _site.Options.Heartbeat;
    }
}
