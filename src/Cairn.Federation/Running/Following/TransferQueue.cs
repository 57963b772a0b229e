using Cairn.Federation.Formats;
using Cairn.Federation.Streams;
using Cairn.Federation.Transfers;
using Cairn.Objects.Sites;
using Cairn.Primitives.Scheduling;

namespace Cairn.Federation.Running.Following;

/// <summary>Takes in the states of one other site, and finishes those in the background that cannot be merged at once.</summary>
/// <remarks>
/// Steps: (1) merge a state as far as that needs no bytes; (2) otherwise start its transfer; (3) unless that ends within moments, store a
/// row, after which the caller may pass the state for good. QueueReader starts the transfers of rows, until one succeeds.
/// Invariant: a state that was offered is merged, or has a row, or its caller has got an exception.
/// Concurrency: any caller. See: docs/design/sites.md.
/// </remarks>
internal sealed class TransferQueue : IAsyncDisposable
{
    private readonly RunningSite _running;
    private readonly SiteContext _site;
    private readonly TransferLines _lines = new();
    private readonly Lock _gate = new();
    private CancellationTokenSource _abandoned = new();

    public TransferQueue(RunningSite running)
    {
        (_running, _site) = (running, running.Context);
        Reader = new QueueReader(running, _lines, Add);
    }

    public QueueReader Reader { get; }

    /// <param name="from">The other site.</param>
    /// <param name="offer">Its states.</param>
    /// <param name="patience">How long small objects may take before they get rows, which cost two writes each.</param>
    /// <param name="cancellationToken">Any of the states may be neither merged nor queued.</param>
    /// <returns>How many states have changed this site or were queued.</returns>
    public async Task<int> TakeAsync(SiteMember from, Offer offer, TimeSpan patience, CancellationToken cancellationToken)
    {
        long started = _site.Time.GetTimestamp();
        (SlotName Name, Transfer? Transfer, long Size, MergeOutcome? Outcome)[] tried =
            await Task.WhenAll(offer.States.Select(state => TryMergeAsync(from, state, offer, cancellationToken)));
        Task small = Task.WhenAll(tried.Where(one => one.Transfer is not null && BodyFetcher.LaneOf(one.Size) == SiteLane.Short)
            .Select(one => one.Transfer!.WaitAsync()));
        TimeSpan left = patience - _site.Time.GetElapsedTime(started);
        _ = left > TimeSpan.Zero && await Task.WhenAny(small.WaitAsync(cancellationToken)).EndsWithinAsync(left, _site.Time);

        int changed = 0;
        List<(SlotName Name, Transfer? Transfer, long Size)> open = [.. offer.Unreadable.Select(name => (name, (Transfer?)null, 0L))];
        foreach ((SlotName name, Transfer? transfer, long size, MergeOutcome? first) in tried)
        {
            MergeOutcome? outcome = transfer?.Ended.Task is { IsCompleted: true } ended ? await ended : first;
            changed += outcome == MergeOutcome.Known ? 0 : 1;
            open.AddRange(IsFinal(outcome) ? [] : [(name, transfer, size)]);
        }

        foreach ((SlotName Name, Transfer? Transfer, long Size)[] some in open.Chunk(SlotIntake.AtOnce))
        {
            await Task.WhenAll(
                some.Select(one => QueueAsync(new(from.Id, one.Name, offer.Since, one.Size), one.Transfer, cancellationToken)));
        }

        return changed;
    }

    /// <summary>Gives up the transfers in memory. Their rows stay.</summary>
    public async ValueTask DisposeAsync()
    {
        CancellationTokenSource abandoned = Interlocked.Exchange(ref _abandoned, new CancellationTokenSource());
        Task ended = _lines.ClearAsync();
        abandoned.Cancel();
        await ended;
        Reader.Reset();
    }

    private static bool IsFinal(MergeOutcome? outcome) => outcome <= MergeOutcome.Conflict;

    private async Task<(SlotName, Transfer?, long, MergeOutcome?)> TryMergeAsync(
        SiteMember from, SlotState state, Offer offer, CancellationToken cancellationToken)
    {
        long size = state.Writes.Sum(write => write.Size);
        if (state.HasOnlyLocks && _lines.Has(state.Name))
        {
            // The copy to which the locks belong is still on its way.
            return (state.Name, null, size, null);
        }

        try
        {
            MergeOutcome outcome = await _running.Intake.MergeAsync(from, state, offer.Drops, isQuick: true, cancellationToken); // (1)
            if (outcome != MergeOutcome.BodyMissing)
            {
                return (state.Name, null, size, outcome);
            }

            Transfer transfer = new(state.Name, size) { Known = (state, offer.Drops, offer.Since) };
            long bucketBytes = await _running.Fetcher.FindBucketBytesAsync(from, state.Name.Bucket, cancellationToken);
            return (state.Name, Add(from, transfer, bucketBytes) ? transfer : null, size, outcome); // (2)
        }
        catch (Exception failure) when (SiteWork.IsExpected(failure))
        {
            // The attempts of its row report the cause.
            return (state.Name, null, size, null);
        }
    }

    // (3)
    private async Task QueueAsync(QueuedVersion version, Transfer? transfer, CancellationToken cancellationToken)
    {
        QueuedVersion? row = await _site.Replicas.Queue.AddAsync(version, cancellationToken);
        Reader.NoteAdded(version, isNew: row is not null);
        lock (_gate)
        {
            transfer?.Row = row;
        }
    }

    private bool Add(SiteMember from, Transfer transfer, long bucketBytes)
    {
        if (!_lines.TryAdd(transfer, bucketBytes))
        {
            return false;
        }

        // The state of a large object may be large too, and outdated by the time of its turn.
        SiteLane lane = BodyFetcher.LaneOf(transfer.Size);
        if (!StartDue(from, lane).Contains(transfer) && lane == SiteLane.Long)
        {
            lock (_gate)
            {
                transfer.Known = null;
            }
        }

        return true;
    }

    private List<Transfer> StartDue(SiteMember from, SiteLane lane)
    {
        List<Transfer> due = _lines.Start(lane, _running.Fetcher.GetWindowBytes(from, lane), _running.Intake.CountNodes(from));
        CancellationToken token = Volatile.Read(ref _abandoned).Token;
        due.ForEach(transfer => _ = RunAsync(from, transfer, token));
        return due;
    }

    private async Task RunAsync(SiteMember from, Transfer transfer, CancellationToken cancellationToken)
    {
        MergeOutcome? outcome = null;
        try
        {
            await Task.Yield();
            outcome = await MergeAsync(from, transfer, cancellationToken);
        }
#pragma warning disable CA1031 // Nobody awaits a transfer, and a defect in one must not stop the others.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            if (!cancellationToken.IsCancellationRequested)
            {
                Reader.NoteOutcome(transfer.Name, $"{transfer.Name} of site {from.Name} could not be replicated yet. {failure.Message}");
                if (!SiteWork.IsExpected(failure))
                {
                    Log.WorkBroke(_site.Logger, failure, $"Replicating {transfer.Name}");
                }
            }
        }

        _lines.End(transfer);
        transfer.Ended.SetResult(IsFinal(outcome) ? outcome : null);
        if (!cancellationToken.IsCancellationRequested)
        {
            StartDue(from, BodyFetcher.LaneOf(transfer.Size));
        }
    }

    private async Task<MergeOutcome> MergeAsync(SiteMember from, Transfer transfer, CancellationToken cancellationToken)
    {
        (SlotState State, long Drops, DateTimeOffset Read)? known;
        lock (_gate)
        {
            known = transfer.Known;
        }

        (SlotState state, long drops, DateTimeOffset read) = known ?? (await Reader.LookUpAsync(from, [transfer], cancellationToken))[0];
        MergeOutcome outcome = await _running.Intake.MergeAsync(from, state, drops, isQuick: false, cancellationToken);
        Reader.NoteOutcome(transfer.Name, outcome switch
        {
            MergeOutcome.DateAhead => $"{state.Name} has a timestamp ahead of this site's clock and is delayed until the clock reaches "
                + "that time. Synchronize the clocks.",
            MergeOutcome.BucketMissing => $"{state.Name} is waiting, because this site does not have its bucket or versioning setting yet.",
            MergeOutcome.OtherOwner => $"The bucket {state.Name.Bucket} belongs to different accounts on two sites, so its objects are not "
                + "replicated. Delete one of the two buckets.",
            MergeOutcome.Namesake => $"The objects of the bucket {state.Name.Bucket} wait until both sites agree on its settings.",
            MergeOutcome.Contradiction => $"{state.Name} has the same date at site {from.Name}, but other contents. Each site keeps its "
                + "own until you upload the right one again or delete the version.",
            _ => null,
        });
        QueuedVersion? row;
        lock (_gate)
        {
            row = transfer.Row;
        }

        // A row that was stored too late for this is ended by its own attempt.
        if (IsFinal(outcome) && row is not null)
        {
            await _site.Replicas.Queue.FinishAsync(row, read, cancellationToken);
        }

        return outcome;
    }
}
