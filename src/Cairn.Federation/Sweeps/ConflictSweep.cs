using Cairn.Federation.Items;
using Cairn.Federation.Members;
using Cairn.Federation.Rules;
using Cairn.Objects.Sites;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Federation.Sweeps;

/// <summary>Goes through the conflict log: old entries go, and each key shows what its strategy chooses now.</summary>
/// <remarks>A site may have chosen before it heard of a new strategy, so this is done after each change of shared items too.</remarks>
internal sealed class ConflictSweep(SiteContext site, RuleBook rules, ItemLedger ledger)
{
    private const int PageSize = 500;

    private static readonly TimeSpan Period = TimeSpan.FromHours(1);

    /// <summary>Merges that began under the former rules have ended by then, mostly; the next sweep sees to the others.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private (string Items, long Time)? _swept;

    public async ValueTask<TimeSpan> StepAsync(CancellationToken cancellationToken)
    {
        if (_swept is { } swept && swept.Items == ledger.Digest && site.Time.GetElapsedTime(swept.Time) < Period)
        {
            return Pause;
        }

        (string, long) begun = (ledger.Digest, site.Time.GetTimestamp());
        await Task.Delay(Pause, site.Time, cancellationToken);
        for (WalkCursor? cursor = WalkCursor.Start; cursor is not null;)
        {
            (IReadOnlyList<ConflictEntry> entries, cursor) =
                await site.Replicas.ListConflictsAsync("", cursor, PageSize, cancellationToken);
            foreach (ConflictEntry entry in entries)
            {
                SlotState nothing = new(new SlotName(entry.Bucket, entry.Key, VersionId.Null));
                await site.Replicas.MergeAsync(await rules.RequestAsync(nothing, cancellationToken), cancellationToken);
                if (site.Time.GetExpiryTime() - entry.Logged > site.Options.ConflictsKept
                    && (await rules.FindAsync(entry.Bucket, cancellationToken)).Strategy != ConflictStrategy.VectorClockMerge)
                {
                    await site.Replicas.ExpireAsync(entry, liftsLocks: false, cancellationToken);
                }
            }
        }

        _swept = begun;
        return Pause;
    }
}
