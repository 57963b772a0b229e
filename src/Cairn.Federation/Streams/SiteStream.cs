using Cairn.Federation.Formats;
using Cairn.Federation.Wire;
using Cairn.Objects.Sites;
using Cairn.Primitives.Scheduling;

namespace Cairn.Federation.Streams;

/// <summary>Follows the change log of one other site.</summary>
/// <remarks>
/// Steps: (1) without a place in that log, take its end, and have everything before it compared; (2) pull a batch; (3) take in the
/// site's buckets; (4) merge the batch, beside earlier ones that still wait; (5) note how far all batches are merged, and only then
/// (6) let the other site trim.
/// Back-pressure: the receiver asks, so nothing is sent that it has no room for. The log is the queue.
/// Concurrency: one caller for StepAsync and one for SaveAsync. On two nodes at once it is slower, and no less correct.
/// </remarks>
internal sealed class SiteStream(SiteContext site, SiteLinks links, ItemExchange items, SlotIntake intake, Comparisons comparisons)
    : IAsyncDisposable
{
    /// <summary>Batches with large or blocked objects that may be open at once: about 64 MiB at most.</summary>
    private const int MostOpen = 64;

    /// <summary>How long a batch is waited for before the next is pulled beside it.</summary>
    private static readonly TimeSpan BatchPatience = TimeSpan.FromMilliseconds(500);

    private readonly List<(Task Merged, long Position)> _open = [];
    private CancellationTokenSource _abandoned = new();
    private SiteCalls.Place? _next;
    private int _skip;
    private Task _previous = Task.CompletedTask;
    private Task _latest = Task.CompletedTask;
    private volatile StreamCheckpoint? _applied;
    private StreamCheckpoint? _confirmed;

    public static string DocumentOf(ulong other) => $"sites/streams/{Roster.NameOf(other)}";

    public async ValueTask StepAsync(SiteMember from, CancellationToken cancellationToken)
    {
        if (_next is null)
        {
            StreamCheckpoint begun = await site.FindAsync(DocumentOf(from.Id), SiteJson.Default.StreamCheckpoint, cancellationToken)
                ?? await BeginAsync(from, null, cancellationToken);
            (_next, _skip, _applied) = (new SiteCalls.Place(begun.Generation, begun.Position), 0, begun);
        }

        // One batch is merged while the next is fetched. At the end of the log none is, so that the other site learns of it at once.
        await (_open.Count >= MostOpen ? _open[0].Merged : _skip > 0 ? _previous : _latest).EndsWithinAsync(BatchPatience, site.Time);
        for (int index = 0; index < _open.Count; index++)
        {
            if (_open[index] is ({ IsCompleted: true } merged, long position))
            {
                // It counts as soon as all before it do, and takes no room meanwhile.
                await merged;
                _open.RemoveAt(index--);
                if (index < 0)
                {
                    _applied = _applied! with { Position = position };
                }
                else
                {
                    _open[index] = (_open[index].Merged, position);
                }
            }
        }

        if (_open.Count < MostOpen)
        {
            await PullAsync(from, cancellationToken);
        }
    }

    public async ValueTask SaveAsync(SiteMember from, CancellationToken cancellationToken)
    {
        if (_applied is { } applied && applied != _confirmed)
        {
            await site.UpdateAsync( // (5)
                DocumentOf(from.Id),
                SiteJson.Default.StreamCheckpoint,
                stored => stored?.Generation == applied.Generation && stored.Position < applied.Position ? applied : null,
                cancellationToken);
            await links.CallAsync(
                from, SiteCalls.Confirm, new SiteCalls.Place(applied.Generation, applied.Position), cancellationToken); // (6)
            _confirmed = applied;
        }
    }

    /// <summary>Gives up what is under way. The next step begins at the checkpoint.</summary>
    public async ValueTask DisposeAsync()
    {
        (_next, _applied) = (null, null);
        _abandoned.Cancel();
        foreach ((Task merged, _) in _open)
        {
            try
            {
                await merged;
            }
            catch (Exception failure) when (failure is OperationCanceledException || SiteWork.IsExpected(failure))
            {
                // Nothing behind the checkpoint counts as merged.
                continue;
            }
        }

        _open.Clear();
        _previous = _latest = Task.CompletedTask;
        _abandoned.Dispose();
        _abandoned = new CancellationTokenSource();
    }

    private async ValueTask PullAsync(SiteMember from, CancellationToken cancellationToken)
    {
        long drops = (await site.Replicas.FindSiteAsync(cancellationToken)).Drops;
        SiteCalls.Place asked = _next!;
        Parcel<SiteCalls.PullAnswer> batch = await links.CallAsync( // (2)
            from, SiteCalls.Pull, new SiteCalls.PullRequest(asked, _skip, _applied!.Position), cancellationToken);
        if (batch.Body.Position is not { } position)
        {
            // Another node of this site may have gone on meanwhile; then its checkpoint is good.
            await DisposeAsync();
            StreamCheckpoint? stored = await site.FindAsync(DocumentOf(from.Id), SiteJson.Default.StreamCheckpoint, cancellationToken);
            if (stored?.Generation == asked.Generation && stored.Position <= asked.Position)
            {
                await BeginAsync(from, stored, cancellationToken);
            }

            return;
        }

        IReadOnlyList<SlotState> states = batch.ReadStates();
        await items.FetchAsync(from, cancellationToken); // (3)
        (_previous, _latest) = (_latest, intake.MergeAllAsync(from, states, drops, _abandoned.Token)); // (4)
        _open.Add((_latest, position));

        (_next, _skip) = (asked with { Position = position }, batch.Body.Skip);
    }

    // (1) In this order: what was written before the place is found by a comparison that begins after it.
    private async ValueTask<StreamCheckpoint> BeginAsync(SiteMember from, StreamCheckpoint? before, CancellationToken cancellationToken)
    {
        SiteCalls.Place end = (await links.CallAsync(from, SiteCalls.Follow, new SiteCalls.Place(site.Draw(), 0), cancellationToken)).Body;
        await comparisons.WantAsync(from.Id, cancellationToken);
        if (before is not null)
        {
            // This site may be the one that went back in time, and then the other one's place in this site's log is wrong too.
            await links.CallAsync(from, SiteCalls.Compare, new SiteCalls.Nothing(), cancellationToken);
        }

        StreamCheckpoint begun = new(end.Generation, end.Position);
        return (await site.UpdateAsync(
            DocumentOf(from.Id),
            SiteJson.Default.StreamCheckpoint,
            stored => stored?.Generation == before?.Generation ? begun : null,
            cancellationToken))!;
    }
}
