using Cairn.Cluster.Transport;
using Cairn.Federation.Formats;
using Cairn.Federation.Rules;
using Cairn.Objects.Buckets;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Running;

/// <summary>Both ends of a site's leaving: it ends only when another site, the heir, can serve every replicated object.</summary>
/// <remarks>
/// Steps: (1) the site refuses writes; (2) it waits until an heir has read its log to the end; (3) the heir checks that it is complete up
/// to step 1, and has all data and master keys; (4) the heir removes the site from the roster.
/// Failure: IOException. The site takes writes again at once or, if its node has died, when another node or the next
/// process has seen the attempt for twice its limit.
/// </remarks>
internal sealed class Departure(RunningSite running)
{
    private const int PageBuckets = 1000;

    /// <summary>The writes that were admitted before step 1 end within this time.</summary>
    private static readonly TimeSpan LastWrites = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(200);

    private readonly SiteContext _site = running.Context;
    private readonly string _entry = Roster.ClosingOf(running.Context.Id);

    // The attempt that was last found in the roster, and the timestamp at which this node first found it.
    private (Closing? Closing, long Seen) _watched;

    public async ValueTask LeaveAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        List<SiteMember> heirs = await FindHeirsAsync(cancellationToken);
        Closing closing = new(_site.Draw(), (long)(limit + limit).TotalMilliseconds);
        await running.Members.ChangeAsync(roster => roster.With(_entry, closing), cancellationToken); // (1)
        try
        {
            await Task.Delay(LastWrites, _site.Time, cancellationToken);
            long closed = _site.Time.GetTimestamp();
            long end = await _site.Store.Changes.FindCompleteAsync(cancellationToken)
                ?? throw new IOException("Too few drives confirm that the change log is complete. Start and upgrade all nodes first.");
            string? refusal = null;
            for (; _site.Time.GetElapsedTime(closed) < limit; await Task.Delay(Period, _site.Time, cancellationToken))
            {
                foreach (SiteMember heir in heirs.Where(heir => running.Backlog.HasRead(heir.Id, end))) // (2)
                {
                    if ((refusal = await AskAsync(heir, closed, cancellationToken)) is null)
                    {
                        return;
                    }
                }
            }

            throw new IOException($"No other site has all of this site's data yet. {refusal ?? "Make sure another site is active."}");
        }
        finally
        {
            await ReopenAsync(closing, running.Work.Stopping);
        }
    }

    /// <summary>Ends the refusal of writes that an attempt has left behind. One caller calls this periodically.</summary>
    public async ValueTask ReopenIfAbandonedAsync(Roster roster, CancellationToken cancellationToken)
    {
        Closing? closing = roster.FindClosing(_entry);
        if (closing != _watched.Closing)
        {
            _watched = (closing, _site.Time.GetTimestamp());
        }

        if (closing is not null && _site.Time.GetElapsedTime(_watched.Seen).TotalMilliseconds > closing.LimitMs)
        {
            await ReopenAsync(closing, cancellationToken);
        }
    }

    /// <summary>Waits until the connected sites have all that this one has acknowledged, or until a limit.</summary>
    public async Task DrainAsync(TimeSpan limit)
    {
        using CancellationTokenSource over = new(limit, _site.Time);
        try
        {
            long? end = Connected().Any() ? await _site.Store.Changes.FindCompleteAsync(over.Token) : null;
            while (end is { } position && !Connected().All(other =>
                running.Backlog.HasRead(other.Id, position) && running.Members.FindReceipt(other.Id)?.Receipt.Queued is null or 0))
            {
                await Task.Delay(Period, _site.Time, over.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The rest waits until this site is back.
        }

        IEnumerable<SiteMember> Connected() => running.Members.Last.OthersOf(_site.Id).Where(running.Links.IsConnected);
    }

    // (3) and (4)
    public async ValueTask<Parcel<SiteCalls.Nothing>> InheritAsync(
        SiteMember from, Parcel<SiteCalls.Farewell> request, CancellationToken token)
    {
        SiteProgress progress = running.ProgressOf(from.Id);
        DateTimeOffset? closed = request.Body.ClosedMs is { } ms ? _site.Time.GetUtcNow().AddMilliseconds(-ms) : null;
        if ((closed is not null && !(progress.Complete >= closed))
            || await running.Comparisons.FindAsync(from.Id, token) is not { Cursor: null }
            || (await _site.Replicas.Queue.ListAsync(from.Id, null, WalkCursor.Start, 1, token)).Rows.Count > 0
            || (await running.Items.FetchAsync(from, token)).Count > 0
            || progress.Problems is [_, ..])
        {
            string cause = progress.Problems is [var problem, ..] ? problem : "Try again later.";
            throw new IOException($"It does not yet have all data from the site that is leaving. {cause}");
        }

        if (_site.Store.GetKeyCoverage() is var keys && (keys.Missing is [var missing, ..] ? missing : keys.Unknown) is { } lack)
        {
            throw new IOException(lack);
        }

        if (await _site.Replicas.ListLostAsync(token).Take(1).ToListAsync(token) is [var lost])
        {
            throw new IOException($"It cannot read {lost}. Run 'cairn admin lost list' there.");
        }

        await running.Members.ChangeAsync(roster => roster.With(Roster.RemovalOf(from.Id), "{}"), token);
        return new SiteCalls.Nothing();
    }

    private async ValueTask ReopenAsync(Closing closing, CancellationToken cancellationToken) => await running.Members.ChangeAsync(
        roster => roster.FindClosing(_entry) == closing ? roster.With(_entry, closing: null) : null, cancellationToken);

    /// <returns>Why the heir refuses, or null if this site has left.</returns>
    private async ValueTask<string?> AskAsync(SiteMember heir, long closed, CancellationToken cancellationToken)
    {
        // An older node would not look at the transfer queue that a newer one has filled.
        if (running.Members.FindReceipt(heir.Id) is not null && running.Links.GetVersion(heir) < ProtocolRange.WithIntegrity)
        {
            return $"Finish the upgrade of site {heir.Name} first.";
        }

        try
        {
            SiteCalls.Farewell farewell = new((long)_site.Time.GetElapsedTime(closed).TotalMilliseconds);
            await running.Links.CallAsync(heir, SiteCalls.Leave, farewell, cancellationToken);
            return null;
        }
        catch (IOException refusal)
        {
            // The response may say that this site is out, which is what it asked for.
            return running.Members.Last.IsOut(_site.Id) ? null : refusal.Message;
        }
    }

    /// <summary>The sites that get all objects. For the others nothing waits, although they lack some.</summary>
    private async ValueTask<List<SiteMember>> FindHeirsAsync(CancellationToken cancellationToken)
    {
        List<SiteMember> heirs = [.. running.Members.Last.OthersOf(_site.Id)];
        for (string? after = ""; after is not null && heirs.Count > 0;)
        {
            BucketPage page = (await _site.Store.ListBucketsAsync("", after, PageBuckets, cancellationToken)).Demand();
            foreach (string bucket in page.Buckets.Select(bucket => bucket.Name).Where(_site.Shares))
            {
                ReplicationRules rules = await running.Rules.FindAsync(bucket, cancellationToken);
                heirs.RemoveAll(other => rules.Filter is not null || !rules.Reaches(other));
                string cause = heirs.Count == 0
                    ? $"the rules exclude objects in the bucket {bucket}. Replicate everything to one site"
                    : $"the bucket {bucket} has the name of another site's tables bucket. Move its objects to another bucket";
                heirs.RemoveAll(other => running.Members.FindReceipt(other.Id)?.Receipt.LocalBuckets.Contains(bucket) == true);
                if (heirs.Count == 0)
                {
                    throw new IOException($"No other site has all of this site's data: {cause}, and try again. "
                        + "To abandon those objects, run 'cairn admin site remove' at another site.");
                }
            }

            after = page.Next;
        }

        return heirs.Count > 0 ? heirs : throw new IOException("No other site has all of this site's data, because there is none.");
    }
}
