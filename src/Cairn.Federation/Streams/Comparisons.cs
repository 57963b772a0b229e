using Cairn.Federation.Formats;
using Cairn.Federation.Transfers;
using Cairn.Federation.Wire;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Streams;

/// <summary>Takes in everything that another site holds and this one lacks, beside the stream of its log.</summary>
/// <remarks>
/// Purpose: joining, returning after the log was given up, and repairing are this one walk. It only ever merges, so it removes
/// nothing on a guess. Failure: it goes on at its checkpoint. Concurrency: any caller.
/// </remarks>
internal sealed class Comparisons(SiteContext site, SiteLinks links, ItemExchange items)
{
    public static string DocumentOf(ulong other) => $"sites/comparisons/{Roster.NameOf(other)}";

    public ValueTask<ComparisonCheckpoint?> FindAsync(ulong other, CancellationToken cancellationToken) =>
        site.FindAsync(DocumentOf(other), SiteJson.Default.ComparisonCheckpoint, cancellationToken);

    /// <summary>Has a comparison begin at the start, durably.</summary>
    /// <param name="other">The other site.</param>
    /// <param name="cancellationToken">It may or may not begin.</param>
    /// <param name="isOwed">False if nothing suggests that this site lacks anything.</param>
    public async ValueTask WantAsync(ulong other, CancellationToken cancellationToken, bool isOwed = true)
    {
        ulong run = site.Draw();
        await site.UpdateAsync(
            DocumentOf(other), SiteJson.Default.ComparisonCheckpoint, stored => Begin(stored, run, isOwed), cancellationToken);
    }

    /// <summary>Starts a comparison with each of these sites, durably.</summary>
    public async ValueTask WantAllAsync(IEnumerable<SiteMember> others, CancellationToken cancellationToken)
    {
        foreach (SiteMember other in others)
        {
            await WantAsync(other.Id, cancellationToken);
        }
    }

    /// <summary>Remembers the rules that keep objects from this site, and starts a comparison if one of them is gone.</summary>
    public async ValueTask NoteScopeAsync(ulong other, IReadOnlyList<string>? scope, CancellationToken cancellationToken)
    {
        string text = string.Join(' ', scope ?? []);
        if (scope is null || ((await FindAsync(other, cancellationToken))?.Scope ?? "") == text)
        {
            return;
        }

        ulong run = site.Draw();
        await site.UpdateAsync(
            DocumentOf(other),
            SiteJson.Default.ComparisonCheckpoint,
            stored => (stored?.Scope?.Split(' ', StringSplitOptions.RemoveEmptyEntries).Except(scope).Any() == true || stored is null
                ? Begin(stored, run, isOwed: true)
                : stored) with { Scope = text },
            cancellationToken);
    }

    /// <summary>Compares one page.</summary>
    /// <returns>There is more to do.</returns>
    public async ValueTask<bool> StepAsync(SiteMember from, Func<Offer, Task<int>> take, CancellationToken cancellationToken)
    {
        ComparisonCheckpoint? before = await FindAsync(from.Id, cancellationToken);
        if (before?.Cursor is null)
        {
            bool isDue = (site.Time.GetUtcNow() - before?.Ended)?.Duration() > site.Options.ComparePeriod;
            await (isDue ? WantAsync(from.Id, cancellationToken, isOwed: false) : ValueTask.CompletedTask);
            return isDue;
        }

        long drops = (await site.Replicas.FindSiteAsync(cancellationToken)).Drops;
        Parcel<SiteCalls.WalkPlace> page =
            await links.CallAsync(from, SiteCalls.Walk, new SiteCalls.WalkPlace(before.Cursor), cancellationToken);
        await items.FetchAsync(from, cancellationToken);
        Offer offer = Offer.Read(page.Runs, page.Body.Unreadable, drops, site.Time.GetUtcNow());
        int changed = await take(offer);
        ComparisonCheckpoint after = before with
        {
            Cursor = page.Body.Cursor,
            Ended = page.Body.Cursor is null ? site.Time.GetUtcNow() : before.Ended,
            Seen = before.Seen + page.Runs.Count,
            Changed = before.Changed + changed,
        };
        await site.UpdateAsync(
            DocumentOf(from.Id), SiteJson.Default.ComparisonCheckpoint, stored => stored == before ? after : null, cancellationToken);
        if (after.Cursor is null)
        {
            Log.Compared(site.Logger, from.Name, after.Changed);
        }

        return true;
    }

    private static ComparisonCheckpoint Begin(ComparisonCheckpoint? stored, ulong run, bool isOwed) =>
        new(run, WalkCursor.Start, stored?.Ended, 0, 0) { IsOwed = isOwed || stored?.HoldsBack == true, Scope = stored?.Scope };
}
