using Cairn.Federation.Formats;
using Cairn.Federation.Wire;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Streams;

/// <summary>Takes in everything that another site holds and this one lacks, beside the stream of its log.</summary>
/// <remarks>
/// Purpose: joining, returning after the log was given up, and repairing are this one walk. It only ever merges, so it removes
/// nothing on a guess. Failure: it goes on at its checkpoint. Concurrency: any caller.
/// </remarks>
internal sealed class Comparisons(SiteContext site, SiteLinks links, ItemExchange items, SlotIntake intake)
{
    public static string DocumentOf(ulong other) => $"sites/comparisons/{Roster.NameOf(other)}";

    public ValueTask<ComparisonCheckpoint?> FindAsync(ulong other, CancellationToken cancellationToken) =>
        site.FindAsync(DocumentOf(other), SiteJson.Default.ComparisonCheckpoint, cancellationToken);

    /// <summary>Has a comparison begin at the start, durably.</summary>
    public async ValueTask WantAsync(ulong other, CancellationToken cancellationToken)
    {
        ulong run = site.Draw();
        await site.UpdateAsync(
            DocumentOf(other),
            SiteJson.Default.ComparisonCheckpoint,
            stored => new ComparisonCheckpoint(run, WalkCursor.Start, stored?.Ended, 0, 0),
            cancellationToken);
    }

    /// <summary>Compares one page.</summary>
    /// <returns>There is more to do.</returns>
    public async ValueTask<bool> StepAsync(SiteMember from, CancellationToken cancellationToken)
    {
        ComparisonCheckpoint? before = await FindAsync(from.Id, cancellationToken);
        if (before?.Cursor is null)
        {
            bool isDue = (site.Time.GetUtcNow() - before?.Ended)?.Duration() > site.Options.ComparePeriod;
            await (isDue ? WantAsync(from.Id, cancellationToken) : ValueTask.CompletedTask);
            return isDue;
        }

        long drops = (await site.Replicas.FindSiteAsync(cancellationToken)).Drops;
        Parcel<SiteCalls.WalkPlace> page =
            await links.CallAsync(from, SiteCalls.Walk, new SiteCalls.WalkPlace(before.Cursor), cancellationToken);
        await items.FetchAsync(from, cancellationToken);
        int changed = await intake.MergeAllAsync(from, page.ReadStates(), drops, cancellationToken);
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
}
