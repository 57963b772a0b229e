using Cairn.Federation.Formats;
using Cairn.Federation.Transfers;
using Cairn.Objects.Sites;
using Cairn.Primitives.Scheduling;

namespace Cairn.Federation.Running.Following;

/// <summary>Follows the change log of one other site.</summary>
/// <remarks>
/// Steps: (1) without a place in that log, take its end, and have everything before it compared; (2) pull a batch; (3) take in the
/// site's buckets; (4) merge or queue its states, while the next is pulled; (5) note how far all batches have come, and only then
/// (6) let the other site trim.
/// Back-pressure: the receiver asks, so nothing is sent that it has no room for.
/// Concurrency: one caller for StepAsync and one for SaveAsync. On two nodes at once it is slower, and no less correct.
/// </remarks>
internal sealed class SiteStream(RunningSite running, TransferQueue queue) : IAsyncDisposable
{
    private const int MostOpen = 2;

    /// <summary>The most data that rides along with one batch. A frame holds twice as much.</summary>
    private const int MostBatchBytes = 8 << 20;

    private static readonly TimeSpan BatchPatience = TimeSpan.FromMilliseconds(500);

    /// <summary>At the end of the log, the next pull waits this long for the last batch, in order to report it.</summary>
    private static readonly TimeSpan ReportPatience = TimeSpan.FromMilliseconds(50);

    private readonly SiteContext _site = running.Context;
    private readonly Queue<Task> _open = [];
    private CancellationTokenSource _abandoned = new();
    private SiteCalls.Place? _next;
    private int _skip;
    private long _batchBytes = PieceRange.MostBytes;
    private Task _latest = Task.CompletedTask;
    private volatile StreamCheckpoint? _applied;
    private StreamCheckpoint? _saved;
    private bool _isConfirmed;

    // The other site's last excuse, and the timestamp of the first pull that knew of it.
    private (string? Id, long Seen) _excuse;

    /// <inheritdoc cref="SiteProgress.Complete"/>
    public DateTimeOffset? Complete => (_applied ?? _saved)?.Complete;

    /// <inheritdoc cref="SiteProgress.EndedExcuse"/>
    public string? EndedExcuse => (_applied ?? _saved)?.EndedExcuse;

    /// <summary>Whether the checkpoint has been read. It is false again before the complete time is forgotten.</summary>
    public bool IsLoaded { get; private set; }

    public static string DocumentOf(ulong other) => $"sites/streams/{Roster.NameOf(other)}";

    /// <summary>Reads the checkpoint, so that the complete time is known even while the other site is away.</summary>
    public async ValueTask LoadAsync(ulong other, CancellationToken cancellationToken)
    {
        _saved ??= await _site.FindAsync(DocumentOf(other), SiteJson.Default.StreamCheckpoint, cancellationToken);
        IsLoaded = true;
    }

    public async ValueTask StepAsync(SiteMember from, CancellationToken cancellationToken)
    {
        if (_next is null)
        {
            StreamCheckpoint begun = await _site.FindAsync(DocumentOf(from.Id), SiteJson.Default.StreamCheckpoint, cancellationToken)
                ?? await BeginAsync(from, null, cancellationToken);
            (_next, _skip, _applied) = (begun.ToPlace(), 0, begun);
        }

        _ = _skip == 0 && await Task.WhenAny(_latest).EndsWithinAsync(ReportPatience, _site.Time);
        while (_open.TryPeek(out Task? oldest) && (oldest.IsCompleted || _open.Count >= MostOpen))
        {
            await Task.WhenAny(_open.Dequeue()).WaitAsync(cancellationToken);
            await (oldest.IsCompletedSuccessfully ? ValueTask.CompletedTask : DisposeAsync());
            await oldest;
        }

        await PullAsync(from, cancellationToken);
    }

    /// <summary>Saves the checkpoint if the position has changed, or if this site has caught up with an excused one.</summary>
    public async ValueTask SaveAsync(SiteMember from, CancellationToken cancellationToken)
    {
        if (_applied is not { } applied || (_isConfirmed && applied with { Complete = _saved?.Complete } == _saved))
        {
            return;
        }

        await _site.UpdateAsync( // (5)
            DocumentOf(from.Id),
            SiteJson.Default.StreamCheckpoint,
            stored => stored?.Generation == applied.Generation && stored.Position <= applied.Position && stored != applied ? applied : null,
            cancellationToken);
        (_saved, _isConfirmed) = (applied, false);
        await running.Links.CallAsync(from, SiteCalls.Confirm, applied.ToPlace(), cancellationToken); // (6)
        _isConfirmed = true;
    }

    /// <summary>Gives up what is under way. The next step begins at the checkpoint.</summary>
    public async ValueTask DisposeAsync()
    {
        (_next, IsLoaded) = (null, false);
        _abandoned.Cancel();

        // Nothing behind the checkpoint counts as merged.
        await Task.WhenAll(_open.Append(_latest))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _open.Clear();
        (_latest, _applied, _saved, _isConfirmed) = (Task.CompletedTask, null, null, false);
        _abandoned.Dispose();
        _abandoned = new CancellationTokenSource();
    }

    private async ValueTask PullAsync(SiteMember from, CancellationToken cancellationToken)
    {
        long drops = (await _site.Replicas.FindSiteAsync(cancellationToken)).Drops;
        (SiteCalls.Place asked, long batchBytes) = (_next!, _batchBytes);
        SiteCalls.PullRequest request = new(asked, _skip, _applied!.Position)
        {
            BodyBytes = await _site.Replicas.HasSpaceAsync(cancellationToken) ? (int)batchBytes : 0,
        };

        // A batch that is too large for a slow link breaks the connection.
        _batchBytes = PieceRange.MostBytes;
        NoteExcuse(from);
        (DateTimeOffset sent, long started) = (_site.Time.GetUtcNow(), _site.Time.GetTimestamp());
        Parcel<SiteCalls.PullAnswer> batch = await running.Links.CallAsync(from, SiteCalls.Pull, request, cancellationToken); // (2)
        TimeSpan took = _site.Time.GetElapsedTime(started) - TimeSpan.FromMilliseconds(batch.Body.ServedMs);
        bool isFull = batch.Runs.Sum(run => run.Length) > batchBytes / 2;
        _batchBytes = Math.Clamp(
            TransferWindow.IsLate(took, running.Traffic.MeterOf(from.Id).BaseRoundTrip) ? batchBytes / 4 : batchBytes * (isFull ? 4 : 1),
            PieceRange.MostBytes,
            Math.Min(MostBatchBytes, running.Fetcher.GetMostBytes(from) / 2));
        if (batch.Body.Position is not { } position)
        {
            // Another node of this site may have gone on meanwhile; then its checkpoint is good.
            await DisposeAsync();
            StreamCheckpoint? stored = await _site.FindAsync(DocumentOf(from.Id), SiteJson.Default.StreamCheckpoint, cancellationToken);
            if (stored?.Generation == asked.Generation && stored.Position <= asked.Position)
            {
                await BeginAsync(from, stored, cancellationToken);
            }

            return;
        }

        Offer offer = Offer.Read(batch.Runs, batch.Body.Unreadable, drops, Complete < sent ? Complete.Value : sent);
        await running.Items.FetchAsync(from, cancellationToken); // (3)
        await running.Comparisons.NoteScopeAsync(from.Id, batch.Body.Scope, cancellationToken);
        DateTimeOffset? mark = batch.Body.MarkMs is { } ms ? sent.AddMilliseconds(ms) : null;
        bool isAfterExcuse = batch.Body.MarkMs >= _site.Time.GetElapsedTime(started, _excuse.Seen).TotalMilliseconds;
        string? ended = isAfterExcuse ? _excuse.Id : null;
        _open.Enqueue(_latest = TakeAsync(_latest, _abandoned.Token));
        (_next, _skip) = (asked with { Position = position, Fingerprint = batch.Body.Fingerprint }, batch.Body.Skip);

        async Task TakeAsync(Task previous, CancellationToken token)
        {
            await Task.WhenAll(queue.TakeAsync(from, offer, BatchPatience, token), previous); // (4)
            bool isWhole = mark is not null && await running.Comparisons.FindAsync(from.Id, token) is { HoldsBack: false };
            StreamCheckpoint applied = _applied! with { Position = position, Fingerprint = batch.Body.Fingerprint };
            _applied = isWhole ? applied with { Complete = mark, EndedExcuse = ended ?? applied.EndedExcuse } : applied;
        }
    }

    private void NoteExcuse(SiteMember from)
    {
        string? excuse = running.Members.Last.FindExcuse(from.Id);
        if (excuse != _excuse.Id)
        {
            _excuse = (excuse, _site.Time.GetTimestamp());
        }
    }

    // (1) In this order: what was written before the place is found by a comparison that begins after it.
    private async ValueTask<StreamCheckpoint> BeginAsync(SiteMember from, StreamCheckpoint? before, CancellationToken cancellationToken)
    {
        SiteCalls.Place end =
            (await running.Links.CallAsync(from, SiteCalls.Follow, new SiteCalls.Place(_site.Draw(), 0), cancellationToken)).Body;
        await running.Comparisons.WantAsync(from.Id, cancellationToken);
        if (before is not null)
        {
            // This site may be the one that went back in time, and then the other one's place in this site's log is wrong too.
            await running.Links.CallAsync(from, SiteCalls.Compare, new SiteCalls.Nothing(), cancellationToken);
        }

        StreamCheckpoint begun = new(end.Generation, end.Position) { Complete = before?.Complete, EndedExcuse = before?.EndedExcuse };
        return (await _site.UpdateAsync(
            DocumentOf(from.Id),
            SiteJson.Default.StreamCheckpoint,
            stored => stored?.Generation == before?.Generation ? begun : null,
            cancellationToken))!;
    }
}
