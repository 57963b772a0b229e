using System.Collections.Concurrent;
using Cairn.Cluster.Transport;
using Cairn.Federation.Formats;
using Cairn.Federation.Items;
using Cairn.Federation.Members;
using Cairn.Federation.Reporting;
using Cairn.Federation.Running.Following;
using Cairn.Federation.Running.Quorum;
using Cairn.Federation.Streams;
using Cairn.Federation.Sweeps;
using Cairn.Federation.Transfers;
using Cairn.Federation.Wire;
using Cairn.Objects.Sites;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.Federation.Running;

/// <summary>The parts of a site on one node, put together once the store has its identity.</summary>
internal sealed class RunningSite : IAsyncDisposable
{
    private static readonly TimeSpan ItemPause = TimeSpan.FromMilliseconds(100);

    /// <summary>The delay of idle jobs.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Then a link is made anew, perhaps to another node of that site.</summary>
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(15);

    private readonly NodeServer _server;
    private readonly RemovalSweep _removals;
    private readonly ConcurrentDictionary<NodeAddress, bool> _unmetSeeds = new();
    private readonly HashSet<ulong> _cleared = [];
    private volatile Dictionary<ulong, SiteWatch> _watches = [];

    // What the node that follows the other sites has last told this one.
    private volatile Dictionary<ulong, SiteProgress> _progress = [];

    public RunningSite(SiteParts parts, SiteContext site, Membership members, SiteWork work)
    {
        (Context, Members, Work) = (site, members, work);

        // The links log nothing, because the job that meets a problem reports it.
        TransportParts transport = new()
        {
            Identity = NodeIdentity.New(members.Own.Name, parts.Environment.Entropy),
            Time = site.Time,
            Entropy = parts.Environment.Entropy,
            Scheduler = parts.Environment.Work,
            Logger = NullLogger.Instance,
            Options = new LinkOptions { SilenceLimit = SilenceLimit, BulkLanes = (int)SiteLane.Calls, MaxSessions = 4096 },
        };
        Traffic = new Traffic(site, members);
        Links = new SiteLinks(site, members, Traffic, address => new NodeLink(address, parts.Transport, transport));
        Rules = new RuleBook(site, members);
        Ledger = new ItemLedger(site, [members, site.Replicas.Buckets, .. parts.Items]);
        members.Items = () => Ledger.Digest;
        members.WriteReceipt = WriteReceipt;
        Fetcher = new BodyFetcher(site, members, Links, Rules, Traffic);
        Intake = new SlotIntake(site, work, Links, Rules, Traffic, Fetcher);
        Items = new ItemExchange(site, members, Links, Ledger, Intake);
        Comparisons = new Comparisons(site, Links, Items);
        Backlog = new Backlog(site, Traffic);
        Writes = new QuorumWrites(this);
        Departure = new Departure(this);
        Problems = new SiteProblems(this);
        Losses = new LossSweep(site, members, Links, Intake, Writes);
        _removals = new RemovalSweep(site, members, Links, Rules);
        _server = new NodeServer(transport with { Logger = site.Logger }, parts.Listener, [CreateService()], parts.Refusals);
    }

    public SiteContext Context { get; }

    public Membership Members { get; }

    public SiteWork Work { get; }

    public Traffic Traffic { get; }

    public SiteLinks Links { get; }

    public RuleBook Rules { get; }

    public ItemLedger Ledger { get; }

    public SlotIntake Intake { get; }

    public ItemExchange Items { get; }

    public Comparisons Comparisons { get; }

    public Backlog Backlog { get; }

    public QuorumWrites Writes { get; }

    public Departure Departure { get; }

    public BodyFetcher Fetcher { get; }

    public SiteProblems Problems { get; }

    public LossSweep Losses { get; }

    public SiteProgress ProgressOf(ulong other) =>
        (Context.IsWorker ? _watches.GetValueOrDefault(other)?.GetProgress() : _progress.GetValueOrDefault(other)) ?? SiteProgress.Unknown;

    /// <summary>Whether an operator has excused a site, and this one has not caught up with it since.</summary>
    public bool IsExcused(SiteMember other) =>
        Members.Last.FindExcuse(other.Id) is { } excuse && ProgressOf(other.Id) is { IsLoaded: true } known && known.EndedExcuse != excuse;

    /// <summary>Returns a seed that may be a site of which this one knows nothing, or null.</summary>
    public NodeAddress? FindUnmetSeed() => Members.Last.Known.Count > _unmetSeeds.Count || Members.Last.IsOut(Context.Id)
        ? null
        : Context.Options.Seeds.Where(seed => _unmetSeeds.GetValueOrDefault(seed)).Select(seed => (NodeAddress?)seed).FirstOrDefault();

    public void Start()
    {
        _server.Start();
        Context.Store.Changes.Peers.Serve(MergeTask.Topic, (task, token) => Intake.RunAsync(Members.Last, task, token));
        Context.Store.Changes.Peers.Serve(SiteProgress.Topic, (_, _) => Task.FromResult(
            Context.IsWorker ? _watches.ToDictionary(watch => watch.Key, watch => watch.Value.GetProgress()) : []));
        RestoreSweep restore = new(Context, Members, Links, Rules, Intake, Comparisons);
        ConflictSweep conflicts = new(Context, Rules, Ledger);
        IntentSweep intents = new(Context, Members, Links, Rules, Writes);
        Work.StartJob("site-members", "Monitoring the sites", async stopping => await WatchAsync(stopping) ? Pause / 4 : Pause);
        Work.StartJob("site-version", "Announcing the version of this site", async stopping =>
        {
            await Members.RefreshVersionAsync(stopping);
            return Pause;
        });
        Work.StartJob("site-record", "Recording changes to buckets and users", async stopping =>
        {
            await Ledger.RefreshAsync(stopping);
            return ItemPause;
        });
        Work.StartJob("site-tombstones", "Collecting tombstones", async stopping =>
            Context.IsWorker ? await _removals.StepAsync(stopping) : Pause);
        Work.StartJob("site-conflicts", "Cleaning up the conflict log", async stopping =>
            Context.IsWorker ? await conflicts.StepAsync(stopping) : Pause);
        Work.StartJob("site-settle", "Resolving other sites' writes", async stopping =>
            Context.IsWorker ? await intents.StepAsync(stopping) : Pause);
        Work.StartJob("site-heal", "Fetching lost versions from other sites", async stopping =>
            Context.IsWorker ? await Losses.StepAsync(stopping) : Pause);
        Work.StartJob("site-progress", "Reading the progress of replication", ReadProgressAsync);
        Work.StartJob("site-restore", "Catching up after a restore", async stopping =>
        {
            await (Context.IsWorker ? restore.RunIfNeededAsync(stopping) : ValueTask.CompletedTask);
            return Pause;
        });
        foreach (NodeAddress seed in Context.Options.Seeds.Except(Context.Options.Addresses))
        {
            _unmetSeeds[seed] = true;
            Work.StartJob($"site-seed:{seed}", $"Contacting the seed {seed}", stopping => GreetSeedAsync(seed, stopping));
        }
    }

    public SiteStatus GetStatus()
    {
        Roster roster = Members.Last;
        ReplicationMode mode = roster.Rules.Mode ?? Context.Options.Mode;
        Electorate voters = Electorate.Of(Context, roster, roster.Rules, mode);
        MemberStatus[] others =
        [
            .. roster.OthersOf(Context.Id)
                .Select(other => _watches.GetValueOrDefault(other.Id)?.GetStatus(other) ?? new MemberStatus(other, SiteState.Starting))
                .OrderBy(other => other.Member.Name, StringComparer.Ordinal),
        ];
        SiteState state = roster.IsOut(Context.Id) ? SiteState.Left
            : Members.IsLeaving ? SiteState.Leaving
            : Members.IsJoining ? SiteState.Joining
            : SiteState.Active;
        (long current, long peak) = Traffic.Bandwidth.Read();
        string[] obstacles = [.. others.Select(other => other.Obstacle).OfType<string>()];
        return new SiteStatus
        {
            Own = new MemberStatus(Members.Own, state) { Version = Context.Options.Version, LastSeen = Context.Time.GetUtcNow() },
            Others = others,
            Mode = mode,
            Rules = roster.Rules,
            WriteQuorum = voters.Needed + 1,
            HasQuorum = voters.Others.Count(Links.IsConnected) >= voters.Needed,
            Lag = ReplicationLag.Of(others.SelectMany(other => Traffic.MeterOf(other.Member.Id).GetLags())),
            Bandwidth = (roster.Rules.LimitAt(Context.Time.GetUtcNow()), current, peak),
            Conflicts = Intake.Conflicts.ToDictionary(),
            Problems = [.. obstacles, .. Work.Problems.Where(IsOtherProblem), .. Problems.List(state, others)],
            Notes = [.. Problems.ListNotes(others)],
        };

        // An obstacle fails several jobs with the same sentence.
        bool IsOtherProblem(string problem) => !obstacles.Any(text => problem.EndsWith(text, StringComparison.Ordinal));
    }

    /// <summary>Returns a sentence about a member that may not support a wire version, or null.</summary>
    public string? FindOlderSite(byte version)
    {
        if (Members.Last.OthersOf(Context.Id).FirstOrDefault(other => Links.GetVersion(other) < version)
            is not { } older)
        {
            return null;
        }

        return Links.GetVersion(older) == 0
            ? $"Site {older.Name} is not responding and may be running an older version: start or remove it first."
            : $"Site {older.Name} runs an older version: update all of its nodes first.";
    }

    /// <summary>Call when the work has ended.</summary>
    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        foreach (SiteWatch watch in _watches.Values)
        {
            await watch.DisposeAsync();
        }

        await Links.DisposeAsync();
        await Context.Replicas.ReleaseServedAsync(all: true);
    }

    private Receipt WriteReceipt(SiteMember to)
    {
        SiteProgress progress = ProgressOf(to.Id);
        TimeSpan? behind = Context.Time.GetUtcNow() - (progress.IsResyncing ? progress.Whole ?? progress.Oldest : progress.Oldest);
        return new Receipt(
            progress.Queued,
            progress.QueuedBytes,
            (long)(behind?.TotalMilliseconds ?? 0),
            [.. Problems.ListShared(), .. progress.Problems ?? []],
            Context.LocalBuckets,
            Fetcher.OwnWindowBytes);
    }

    private async ValueTask<TimeSpan?> ReadProgressAsync(CancellationToken stopping)
    {
        await Context.Replicas.ReleaseServedAsync(all: false);
        Problems.IsFull = !await Context.Replicas.HasSpaceAsync(stopping);
        if (!Context.IsWorker)
        {
            Dictionary<ulong, SiteProgress>[] told =
                await Context.Store.Changes.Peers.AskOthersAsync(SiteProgress.Topic, new SiteCalls.Nothing(), Pause, stopping);
            _progress = Array.Find(told, progress => progress.Count > 0) ?? _progress;
            return Pause;
        }

        // Other sites pass on what they have of a removed one, so its rows are of no use.
        Roster roster = Members.Last;
        bool IsGone(SiteMember member) => roster.IsOut(member.Id) || roster.IsOut(Context.Id);
        foreach (SiteMember gone in roster.Known.Where(member => IsGone(member) && !_cleared.Contains(member.Id)))
        {
            IReadOnlyList<QueuedVersion> rows =
                (await Context.Replicas.Queue.ListAsync(gone.Id, null, WalkCursor.Start, 100, stopping)).Rows;
            await Task.WhenAll(rows.Select(row => Context.Replicas.Queue.FinishAsync(row, row.Since, stopping).AsTask()));
            _cleared.UnionWith(rows.Count == 0 && !_watches.ContainsKey(gone.Id) ? [gone.Id] : []);
        }

        return Pause;
    }

    private SiteService CreateService()
    {
        SlotOffer offer = new(Context, Members, Rules, Traffic, Ledger, new LogMarks(Context, Work));
        Voter voter = new(Context, Work, Items, Intake);
        SiteService service = new(Members, Traffic, Links);
        service.Answer(SiteCalls.Hello, (_, request, _) => ValueTask.FromResult(request));
        service.Answer(SiteCalls.Follow, async (from, request, token) => await offer.FollowAsync(from, request.Body.Generation, token));
        service.Answer(SiteCalls.Pull, offer.PullAsync);
        service.Answer(SiteCalls.Confirm, offer.ConfirmAsync);
        service.Answer(SiteCalls.Walk, offer.WalkAsync);
        service.Answer(SiteCalls.Lookup, offer.LookUpAsync);
        service.Answer(SiteCalls.Verify, offer.LookUpAsync);
        service.Answer(SiteCalls.Bytes, offer.ReadBytesAsync);
        service.Answer(SiteCalls.IntentBytes, offer.ReadBytesAsync);
        service.Answer(SiteCalls.Propose, voter.VoteAsync);
        service.Answer(SiteCalls.Withdraw, voter.WithdrawAsync);
        service.Answer(SiteCalls.Push, voter.TakeAsync);
        service.Answer(SiteCalls.Items, Items.AnswerAsync);
        service.Answer(SiteCalls.Bury, (_, removals, token) => _removals.BuryAsync(removals, token));
        service.Answer(SiteCalls.Forget, (_, removals, token) => _removals.ForgetAsync(removals, token));
        service.Answer(SiteCalls.Compare, async (from, request, token) =>
        {
            await Comparisons.WantAsync(from.Id, token);
            return request;
        });
        service.Answer(SiteCalls.Leave, Departure.InheritAsync);
        return service;
    }

    /// <summary>Keeps one watch for each other member.</summary>
    /// <returns>This site is joining, and should look again soon.</returns>
    private async ValueTask<bool> WatchAsync(CancellationToken stopping)
    {
        Roster roster = await Members.FindAsync(stopping);
        IReadOnlyList<SiteMember> others = roster.OthersOf(Context.Id);
        Dictionary<ulong, SiteWatch> before = _watches;
        _watches = others.ToDictionary(other => other.Id, other => before.GetValueOrDefault(other.Id) ?? Watch(other));
        foreach (SiteWatch gone in before.Values.Except(_watches.Values))
        {
            await gone.DisposeAsync();
        }

        // Joined is who has all that one other site held. A site without seeds, or that has left, needs nothing of anybody.
        bool hasSeeds = Context.Options.Seeds.Except(Context.Options.Addresses).Any() && roster.Known.Count == 1;
        Members.IsJoining = others.Count == 0 ? hasSeeds : !_watches.Values.Any(watch => watch.WasCompared);
        await Links.KeepOnlyAsync([.. others.SelectMany(Members.AddressesOf), .. Context.Options.Seeds]);
        await Backlog.RefreshAsync(roster, stopping);
        await Departure.ReopenIfAbandonedAsync(roster, stopping);
        return Members.IsJoining;

        SiteWatch Watch(SiteMember other)
        {
            SiteWatch watch = new(this, other);
            watch.Start();
            return watch;
        }
    }

    // A seed is greeted until it has answered, or is known as the address of a site.
    private async ValueTask<TimeSpan?> GreetSeedAsync(NodeAddress seed, CancellationToken stopping)
    {
        Roster roster = await Members.FindAsync(stopping);
        if (!roster.IsOut(Context.Id) && !roster.Known.Any(member => member.Addresses.Contains(seed)))
        {
            if (Links.IsStarting([seed]))
            {
                return SiteWatch.IdlePause;
            }

            await Links.GreetAsync(seed, stopping);
        }

        _unmetSeeds[seed] = false;
        return null;
    }
}
