using System.Globalization;
using Cairn.Federation.Formats;
using Cairn.Federation.Members;
using Cairn.Federation.Reporting;
using Cairn.Federation.Rules;
using Cairn.Federation.Running.Quorum;
using Cairn.Federation.Sweeps;
using Cairn.Objects;
using Cairn.Objects.Backups;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Running;

/// <summary>Makes a store one site of many that all take writes and end up equal. One on each node of the store.</summary>
/// <remarks>
/// Failure: methods throw IOException, with a sentence for the operator, where the site has not started or too few drives answer.
/// Concurrency: any caller. Dispose it before the store.
/// See: docs/design/sites.md.
/// </remarks>
public sealed class Site : IWriteGuard, IAsyncDisposable
{
    /// <summary>Begins the name of a bucket among the names that clash.</summary>
    internal const string BucketClash = "bucket/";

    private static readonly TimeSpan CallPatience = TimeSpan.FromSeconds(2);

    private readonly SiteParts _parts;
    private readonly SiteWork _work;
    private volatile RunningSite? _running;

    private Site(SiteParts parts)
    {
        _parts = parts;
        _work = new SiteWork(parts);
    }

    public SiteOptions Options => _parts.Options;

    private TimeProvider Time => _parts.Environment.Time;

    private RunningSite Running => _running ?? throw new IOException($"This site has not started yet. {string.Join(' ', _work.Problems)}");

    /// <summary>Returns after the first attempt. Where that fails, as while other nodes of the store start, it is tried again.</summary>
    public static async Task<Site> StartAsync(SiteParts parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        Site site = new(parts);
        parts.Store.Replicas.Guard = site;
        parts.Store.Replicas.View = new SiteView(parts.Options, () => site._running);
        parts.Store.Changes.Hurry();
        parts.Store.Documents.FindOlderSite = version => site._running is { } running
            ? running.FindOlderSite(version)
            : "This site has not started yet, so the versions of the other sites are unknown. Try again.";
        TaskCompletionSource tried = new(TaskCreationOptions.RunContinuationsAsynchronously);
        site._work.StartJob("site-start", "Starting the site", async stopping =>
        {
            try
            {
                await site.OpenAsync(stopping);
                return null;
            }
            finally
            {
                tried.TrySetResult();
            }
        });
        await tried.Task;
        return site;
    }

    /// <summary>From memory: no drive and no site is asked.</summary>
    public SiteStatus GetStatus() => _running?.GetStatus() ?? new SiteStatus
    {
        Own = new MemberStatus(
            new SiteMember(0, Options.Name ?? "", Options.Addresses, Options.Region, Options.Priority, default), default),
        Mode = Options.Mode,
        HasQuorum = Options.Mode == ReplicationMode.Async,
        Problems = [.. _work.Problems],
    };

    /// <summary>The name of a site that is or was a member; its id where it is not known.</summary>
    public string NameOf(ulong site) =>
        _running?.Members.Last.Known.FirstOrDefault(member => member.Id == site)?.Name ?? Roster.NameOf(site);

    /// <summary>Sets the rules of the whole federation. Those of a bucket are its setting ReplicationRules.Setting.</summary>
    public async ValueTask SetRulesAsync(ReplicationRules rules, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(rules);
        await Running.Members.ChangeAsync(roster => roster.With(Roster.RulesEntry, rules.ToJson()), cancellationToken);
    }

    /// <summary>The ids of the other sites that the rules send a bucket to, and whether a filter holds some objects back.</summary>
    public async ValueTask<(IReadOnlyList<string> Sites, bool IsFiltered)> FindDestinationsAsync(
        string bucket, CancellationToken cancellationToken)
    {
        RunningSite running = Running;
        ReplicationRules rules = await running.Rules.FindAsync(bucket, cancellationToken);
        IEnumerable<SiteMember> others = running.Context.Shares(bucket) ? running.Members.Last.OthersOf(running.Context.Id) : [];
        return ([.. others.Where(rules.Reaches).Select(other => Roster.NameOf(other.Id))], rules.Filter is not null);
    }

    /// <summary>Has this site compare itself with all others, and each of them that answers with this one.</summary>
    /// <returns>The sites that could not be asked.</returns>
    public async ValueTask<IReadOnlyList<string>> RepairAsync(CancellationToken cancellationToken)
    {
        RunningSite running = Running;
        foreach (SiteMember other in running.Members.Last.OthersOf(running.Context.Id))
        {
            await running.Comparisons.WantAsync(other.Id, cancellationToken);
        }

        return await TellAllAsync(SiteCalls.Compare, running.Members.Last.OthersOf(running.Context.Id));
    }

    /// <summary>Ends clashes of names in favor of this site. The other sites replace their namesakes.</summary>
    /// <param name="isChosen">Takes a name such as user/ana.</param>
    /// <param name="cancellationToken">After cancellation, some of the clashes may have ended.</param>
    /// <returns>The names that were kept, which include the clashing keys of the chosen users.</returns>
    public async ValueTask<IReadOnlyList<string>> KeepAsync(
        Func<string, bool> isChosen, CancellationToken cancellationToken)
    {
        List<string> kept = [];
        foreach (MemberStatus other in GetStatus().Others.Where(other => other.Clashes.Any(isChosen)))
        {
            ILookup<bool, string> chosen =
                other.Clashes.Where(isChosen).ToLookup(name => name.StartsWith(BucketClash, StringComparison.Ordinal));
            kept.AddRange(chosen[false].Any() ? await Running.Items.KeepAsync(other.Member, isChosen, cancellationToken) : []);
            if (chosen[true].Any())
            {
                IEnumerable<string> buckets =
                    await Running.Items.KeepBucketsAsync(other.Member, bucket => isChosen(BucketClash + bucket), cancellationToken);
                kept.AddRange(buckets.Select(bucket => BucketClash + bucket));
            }
        }

        return [.. kept.Distinct()];
    }

    /// <summary>Removes another site for good: nobody waits for it any more, and what only it holds is lost to the others.</summary>
    /// <param name="site">Its id, as 16 hexadecimal digits, or its name.</param>
    /// <param name="cancellationToken">It may or may not be removed.</param>
    /// <returns>False: not exactly one other site is called so.</returns>
    public ValueTask<bool> RemoveAsync(string site, CancellationToken cancellationToken) =>
        NoteAsync(site, Roster.RemovalOf, "{}", cancellationToken);

    /// <summary>Lets lifecycle at each site go on without another site, until it has caught up with that one.</summary>
    /// <inheritdoc cref="RemoveAsync"/>
    public ValueTask<bool> ExcuseAsync(string site, CancellationToken cancellationToken) =>
        NoteAsync(site, Roster.ExcuseOf, Running.Context.Draw().ToString(CultureInfo.InvariantCulture), cancellationToken);

    /// <summary>Takes this site out of the federation for good, once another site has all that it holds. It keeps its objects.</summary>
    /// <exception cref="IOException">Also: no other site has everything within the limit. Nothing has happened then.</exception>
    public ValueTask LeaveAsync(TimeSpan limit, CancellationToken cancellationToken) =>
        Running.Departure.LeaveAsync(limit, cancellationToken);

    /// <summary>Before the process stops: tells the other sites, and gives those that answer some time to fetch what waits.</summary>
    public async Task DrainAsync(TimeSpan limit)
    {
        if (_running is { } running)
        {
            running.Members.IsLeaving = true;
            await TellAllAsync(SiteCalls.Hello, running.Members.Last.OthersOf(running.Context.Id));
            await running.Departure.DrainAsync(limit);
        }
    }

    async ValueTask<ObjectResult<IWriteVoters?>> IWriteGuard.AdmitAsync(SlotName name, CancellationToken cancellationToken)
    {
        try
        {
            if (_running is { } running)
            {
                return await running.Writes.AdmitAsync(name, cancellationToken);
            }

            SiteContext unstarted = new(_parts, new SiteIdentity(0, Options.LocalBuckets));
            ReplicationRules rules = await new RuleBook(unstarted, new Membership(unstarted)).FindAsync(name.Bucket, cancellationToken);
            return QuorumWrites.ModeOf(rules, Options) == ReplicationMode.Async || !unstarted.Shares(name.Bucket)
                ? ObjectError.None
                : ObjectError.SiteQuorumLost;
        }
        catch (IOException)
        {
            // The rules could not be read.
            return ObjectError.ReadQuorumLost;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _work.DisposeAsync();
        await (_running?.DisposeAsync() ?? _parts.Listener.DisposeAsync());
    }

    private async ValueTask OpenAsync(CancellationToken stopping)
    {
        bool isRestored = (await LostPeriod.ReadRestoresAsync(_parts.Store.Documents, stopping)).Length > 0;
        SiteIdentity identity = await _parts.Store.Replicas.EnsureSiteAsync(Options.LocalBuckets, stopping, isRestored);
        SiteContext context = new(_parts, identity);
        Membership members = new(context);
        await members.StartAsync(stopping);
        RunningSite running = new(_parts, context, members, _work);
        await running.Ledger.RefreshAsync(stopping);
        await new ReformResync(context, members, running.Comparisons).EnsureAsync(stopping);
        running.Start();
        _running = running;
    }

    private async ValueTask<bool> NoteAsync(string site, Func<ulong, string> entryOf, string text, CancellationToken cancellationToken)
    {
        RunningSite running = Running;
        IReadOnlyList<SiteMember> others = (await running.Members.FindAsync(cancellationToken)).OthersOf(running.Context.Id);
        if (others.Where(other => other.Name == site || Roster.NameOf(other.Id) == site).ToArray() is not [var found])
        {
            return false;
        }

        await running.Members.ChangeAsync(roster => roster.With(entryOf(found.Id), text), cancellationToken);
        return true;
    }

    private async ValueTask<IReadOnlyList<string>> TellAllAsync(
        SiteCall<SiteCalls.Nothing, SiteCalls.Nothing> call, IReadOnlyList<SiteMember> others)
    {
        using CancellationTokenSource deadline = new(CallPatience, Time);
        return [.. (await Task.WhenAll(others.Select(TellAsync))).OfType<string>()];

        async Task<string?> TellAsync(SiteMember other)
        {
            try
            {
                await Running.Links.CallAsync(other, call, new SiteCalls.Nothing(), deadline.Token);
                return null;
            }
            catch (Exception failure) when (failure is OperationCanceledException || SiteWork.IsExpected(failure))
            {
                return other.Name;
            }
        }
    }
}
