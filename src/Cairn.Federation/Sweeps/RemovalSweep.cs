using System.Collections.Concurrent;
using Cairn.Federation.Formats;
using Cairn.Federation.Members;
using Cairn.Federation.Wire;
using Cairn.Objects.Sites;
using Cairn.Primitives.Clocks;

namespace Cairn.Federation.Sweeps;

/// <summary>Forgets removals on all sites, once nothing that they removed can come back.</summary>
/// <remarks>
/// Steps, for a page of removals: (1) every member merges them, so no site holds what they name; (2) all members have the same roster,
/// so there is no other site that could; (3) each site shuts out the states that it fetched before, and then (4) drops the removals.
/// No time decides: while a member is away, removals stay. Any site may do this, also at once with another.
/// Failure: a site that misses (3) keeps its removals, and does all of it again later.
/// </remarks>
internal sealed class RemovalSweep(SiteContext site, Membership members, SiteLinks links, RuleBook rules)
{
    private const int PageSize = 1000;
    private const int MergedAtOnce = 32;

    /// <summary>Each round makes merges that are under way ask again, so rounds leave them time to end.</summary>
    private static readonly TimeSpan RoundPause = TimeSpan.FromSeconds(1);

    private WalkCursor _cursor = WalkCursor.Start;

    /// <returns>The pause before the next step.</returns>
    public async ValueTask<TimeSpan> StepAsync(CancellationToken cancellationToken)
    {
        TimeSpan period = site.Options.RemovalsKept / 2;
        Roster roster = await members.FindAsync(cancellationToken);
        IReadOnlyList<SiteMember> others = roster.OthersOf(site.Id);
        Standing standing = await members.FindStandingAsync(cancellationToken);
        if (!others.All(links.IsConnected) || standing.IsBehind(site.Id, standing.Burials))
        {
            return period;
        }

        // Each site waits a little longer than the one before it, so that mostly one does the work.
        double rank = others.Count(other => other.Id < site.Id) / (others.Count + 1.0);
        DateTimeOffset due = site.Time.GetExpiryTime() - (site.Options.RemovalsKept * (1 + rank));
        (IReadOnlyList<(SlotState State, DateTimeOffset Kept)> page, WalkCursor? next) =
            await site.Replicas.ListRemovalsAsync(_cursor, PageSize, cancellationToken);
        ReadOnlyMemory<byte>[] removals =
            [.. page.Where(removal => removal.Kept < due).Select(removal => (ReadOnlyMemory<byte>)SlotCodec.Encode(removal.State))];
        if (removals.Length > 0)
        {
            await ForgetEverywhereAsync(others, new Parcel<SiteCalls.Nothing>(new(), removals), cancellationToken);
        }

        _cursor = next ?? WalkCursor.Start;
        return next is null ? period : removals.Length > 0 ? RoundPause : TimeSpan.Zero;
    }

    // (1)
    public async ValueTask<Parcel<SiteCalls.Burial>> BuryAsync(Parcel<SiteCalls.Nothing> removals, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<SlotName, bool> standingVersions = new();
        await ForEachAsync(removals, async removal =>
        {
            MergeRequest request = await rules.RequestAsync(removal, cancellationToken) with { IsFenced = true };
            if (await site.Replicas.MergeAsync(request, cancellationToken) == MergeOutcome.DateAhead)
            {
                throw new IOException("A tombstone has a timestamp ahead of this site's clock. Synchronize the clocks.");
            }

            standingVersions[removal.Name] = removal.IsPurged && await site.Replicas.HasAsync(removal.Name, cancellationToken);
        });
        Standing standing = await members.ChangeStandingAsync(
            known => known.IsBehind(site.Id, known.Burials) ? null : known with { Burials = known.Burials + 1 }, cancellationToken);
        Roster roster = await members.FindAsync(cancellationToken);
        return standing.IsBehind(site.Id, standing.Burials)
            ? throw new IOException("This site was restored from a backup and is catching up.")
            : new SiteCalls.Burial(standing.Burials, [.. roster.OthersOf(site.Id).Select(other => other.Id).Append(site.Id).Order()])
            {
                Lost = [.. removals.ReadStates().Index().Where(one => standingVersions[one.Item.Name]).Select(one => one.Index)],
            };
    }

    public async ValueTask<Parcel<SiteCalls.Nothing>> ForgetAsync(Parcel<SiteCalls.Nothing> removals, CancellationToken cancellationToken)
    {
        await site.Replicas.FenceAsync(cancellationToken); // (3)
        await ForEachAsync(removals, removal => site.Replicas.ForgetAsync(removal, cancellationToken).AsTask()); // (4)
        return new SiteCalls.Nothing();
    }

    private static async ValueTask ForEachAsync(Parcel<SiteCalls.Nothing> removals, Func<SlotState, Task> work)
    {
        foreach (SlotState[] some in removals.ReadStates().Chunk(MergedAtOnce))
        {
            await Task.WhenAll(some.Select(
                state => state.Writes.Count == 0 ? work(state) : Task.FromException(new InvalidDataException("Expected a tombstone."))));
        }
    }

    private async ValueTask ForgetEverywhereAsync(
        IReadOnlyList<SiteMember> others, Parcel<SiteCalls.Nothing> removals, CancellationToken token)
    {
        ulong[] ids = [.. others.Select(other => other.Id), site.Id];
        Parcel<SiteCalls.Burial>[] burials = await Task.WhenAll(
            others.Select(async other => await links.CallAsync(other, SiteCalls.Bury, removals, token))
                .Append(BuryAsync(removals, token).AsTask()));
        if (!burials.All(burial => burial.Body.Members.SequenceEqual(ids.Order()))) // (2)
        {
            return;
        }

        // A purge that has lost against a lock stays until every site has the version again, because lifecycle looks for it.
        Dictionary<int, int> lost = burials.SelectMany(burial => burial.Body.Lost ?? []).CountBy(index => index).ToDictionary();
        removals = removals with { Runs = [.. removals.Runs.Where((_, index) => lost.GetValueOrDefault(index) % ids.Length == 0)] };
        if (removals.Runs.Count == 0)
        {
            return;
        }

        // Durable before anything is dropped; the other sites learn it from the greeting.
        Standing reached = new(0, ids.Zip(burials).ToDictionary(one => one.First, one => one.Second.Body.Burials), site.Time.GetUtcNow());
        await members.ChangeStandingAsync(known => known.Learn(reached), token);
        await Task.WhenAll(others.Select(async other => await links.CallAsync(other, SiteCalls.Forget, removals, token))
            .Append(ForgetAsync(removals, token).AsTask()));
    }
}
