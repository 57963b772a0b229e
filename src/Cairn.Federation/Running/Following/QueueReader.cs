using Cairn.Federation.Formats;
using Cairn.Federation.Transfers;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Running.Following;

/// <summary>Goes through the rows of one site's transfer queue: it counts them, and starts their transfers bucket by bucket.</summary>
/// <remarks>
/// Cost: an empty queue is read twice a minute. A long one takes at most a tenth of the time of its jobs.
/// Concurrency: one caller each for CountAsync and LoadAsync, and any for the rest.
/// </remarks>
/// <param name="running">The site.</param>
/// <param name="lines">The transfers in memory.</param>
/// <param name="add">Adds a transfer to them.</param>
internal sealed class QueueReader(RunningSite running, TransferLines lines, Func<SiteMember, Transfer, long, bool> add)
{
    private const int PageSize = 512;
    private const int MostProblems = 16;
    private const int IdleShare = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>Another node may have added rows while both took themselves for responsible.</summary>
    private static readonly TimeSpan EmptyPause = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    private readonly SiteContext _site = running.Context;
    private readonly Lock _gate = new();
    private readonly OrderedDictionary<string, Round> _rounds = [];
    private readonly OrderedDictionary<SlotName, string> _problems = [];
    private Census _census;
    private Census _added;
    private long? _counted;
    private long _stuck;

    /// <summary>The length of the queue, which may be too high for a moment. Null until it has been counted.</summary>
    public Census? Length
    {
        get
        {
            lock (_gate)
            {
                return _counted is null ? null : _census;
            }
        }
    }

    /// <summary>The number of rows in buckets whose transfers succeed. The others may wait for an administrator.</summary>
    public long Moving => (Length?.Count ?? 0) - Interlocked.Read(ref _stuck);

    /// <summary>Why a version could not be merged, or null.</summary>
    public string? Problem
    {
        get
        {
            lock (_gate)
            {
                return _problems.Values.FirstOrDefault();
            }
        }
    }

    public void NoteAdded(QueuedVersion row, bool isNew)
    {
        lock (_gate)
        {
            _rounds.TryAdd(row.Name.Bucket, new Round());
            (_census, _added) = (isNew || _census.Count == 0 ? _census.With(row) : _census, _added.With(row));
        }
    }

    /// <param name="name">The version that was tried.</param>
    /// <param name="problem">Null if it was merged.</param>
    public void NoteOutcome(SlotName name, string? problem)
    {
        lock (_gate)
        {
            Round? round = _rounds.GetValueOrDefault(name.Bucket);
            if (problem is null)
            {
                _problems.Remove(name);
                round?.Failures = 0;
                return;
            }

            round?.HasFailed = true;
            if (round is not null && (_problems.Count < MostProblems || _problems.ContainsKey(name)))
            {
                _problems[name] = problem;
            }
        }
    }

    public void Reset()
    {
        lock (_gate)
        {
            _rounds.Clear();
            _problems.Clear();
            _counted = null;
        }
    }

    /// <returns>The pause before the next call.</returns>
    public async ValueTask<TimeSpan> CountAsync(SiteMember from, CancellationToken cancellationToken)
    {
        long started = _site.Time.GetTimestamp();
        lock (_gate)
        {
            if (_counted is { } counted && _census.Count == 0 && _site.Time.GetElapsedTime(counted) < EmptyPause)
            {
                return Pause;
            }

            _added = default;
        }

        await TakeQuarantineAsync(from, cancellationToken);
        (Census found, long stuck) = (default, 0);
        for (WalkCursor? cursor = WalkCursor.Start; cursor is not null;)
        {
            (IReadOnlyList<QueuedVersion> rows, cursor) =
                await _site.Replicas.Queue.ListAsync(from.Id, null, cursor, PageSize, cancellationToken);
            found = rows.Aggregate(found, (sum, row) => sum.With(row));
            lock (_gate)
            {
                rows.DistinctBy(row => row.Name.Bucket).ToList().ForEach(row => _rounds.TryAdd(row.Name.Bucket, new Round()));
                stuck += rows.Count(row => _rounds[row.Name.Bucket] is { HasFailed: true } or { Failures: > 0 });
            }
        }

        lock (_gate)
        {
            (_census, _counted, _stuck) = (found.With(_added), started, stuck);
            if (_census.Count == 0)
            {
                _problems.Clear();
            }
        }

        return Pause + (_site.Time.GetElapsedTime(started) * IdleShare);
    }

    /// <summary>Reads the next page of each bucket that is short of transfers.</summary>
    /// <returns>The pause before the next call.</returns>
    public async ValueTask<TimeSpan> LoadAsync(SiteMember from, CancellationToken cancellationToken)
    {
        KeyValuePair<string, Round>[] rounds;
        lock (_gate)
        {
            rounds = [.. _rounds.Where(round => _site.Time.GetElapsedTime(round.Value.Ended) >= round.Value.Rest)];
        }

        bool hasMore = false;
        foreach ((string bucket, Round round) in rounds.Where(round => lines.CountWaiting(round.Key) < PageSize))
        {
            long started = _site.Time.GetTimestamp();
            (IReadOnlyList<QueuedVersion> rows, WalkCursor? next) =
                await _site.Replicas.Queue.ListAsync(from.Id, bucket, round.Cursor, PageSize, cancellationToken);
            round.Listing += _site.Time.GetElapsedTime(started);
            await StartAsync(from, bucket, [.. rows.Where(row => !lines.Has(row.Name))], cancellationToken);
            hasMore |= next is not null;
            lock (_gate)
            {
                if (next is null)
                {
                    End(bucket, round, isEmpty: rows.Count == 0 && round.Cursor == WalkCursor.Start);
                }

                round.Cursor = next ?? WalkCursor.Start;
            }
        }

        return hasMore ? TimeSpan.Zero : Pause;
    }

    /// <summary>Asks for the present states of some transfers.</summary>
    public async Task<(SlotState State, long Drops, DateTimeOffset Read)[]> LookUpAsync(
        SiteMember from, Transfer[] transfers, CancellationToken cancellationToken)
    {
        DateTimeOffset now = _site.Time.GetUtcNow();
        long drops = (await _site.Replicas.FindSiteAsync(cancellationToken)).Drops;
        IReadOnlyList<SlotState> states = await running.Intake.LookUpAsync(
            from,
            SiteCalls.Lookup with { Lane = SiteLane.States },
            [.. transfers.Select(transfer => new SlotState(transfer.Name))],
            cancellationToken);
        await running.Items.FetchAsync(from, cancellationToken);
        return [.. states.Select(state => (state, drops, now))];
    }

    // The caller holds the lock. If a row is added just now, the next count finds it.
    private void End(string bucket, Round round, bool isEmpty)
    {
        round.Failures += round.HasFailed ? 1 : 0;

        // A single page is cheap even if it was slow, so one stall of the drives must not delay a short queue by a minute.
        TimeSpan listing = round.Cursor == WalkCursor.Start ? TimeSpan.Zero : round.Listing;
        TimeSpan rest = round.Failures == 0 ? Pause : running.Work.PauseAfter(round.Failures) + (listing * IdleShare * IdleShare);
        (round.Ended, round.Rest) = (_site.Time.GetTimestamp(), rest < LongestPause ? rest : LongestPause);
        (round.HasFailed, round.Listing) = (false, TimeSpan.Zero);
        if (isEmpty)
        {
            _rounds.Remove(bucket);
            _problems.Keys.Where(name => name.Bucket == bucket).ToList().ForEach(name => _problems.Remove(name));
        }
    }

    private async ValueTask StartAsync(SiteMember from, string bucket, QueuedVersion[] rows, CancellationToken cancellationToken)
    {
        Transfer[] transfers = [.. rows.Select(row => new Transfer(row.Name, row.Size) { Row = row })];
        Transfer[] small = Array.FindAll(transfers, transfer => BodyFetcher.LaneOf(transfer.Size) == SiteLane.Short);
        try
        {
            foreach ((Transfer transfer, var known) in small.Zip(small.Length > 1 ? await LookUpAsync(from, small, cancellationToken) : []))
            {
                transfer.Known = known;
            }
        }
        catch (Exception failure) when (SiteWork.IsExpected(failure) && running.Links.IsConnected(from))
        {
            // One unreadable state fails the whole call. Each transfer now asks for its own.
        }

        try
        {
            long bucketBytes = transfers.Length == 0 ? 0 : await running.Fetcher.FindBucketBytesAsync(from, bucket, cancellationToken);
            Array.ForEach(transfers, transfer => add(from, transfer, bucketBytes));
        }
        catch (Exception failure) when (SiteWork.IsExpected(failure))
        {
            NoteOutcome(rows[0].Name, $"The objects of the bucket {bucket} could not be replicated yet. {failure.Message}");
        }
    }

    // Release 0.4.0 kept the versions that it had skipped in a document.
    private async ValueTask TakeQuarantineAsync(SiteMember from, CancellationToken cancellationToken)
    {
        string document = $"sites/quarantine/{Roster.NameOf(from.Id)}";
        foreach (QuarantinedVersion skipped in
            await _site.FindAsync(document, SiteJson.Default.QuarantinedVersionArray, cancellationToken) ?? [])
        {
            await _site.Replicas.Queue.AddAsync(new QueuedVersion(from.Id, skipped.Name, _site.Time.GetUtcNow(), 0), cancellationToken);
            await _site.UpdateAsync(
                document,
                SiteJson.Default.QuarantinedVersionArray,
                stored => Array.FindAll(stored ?? [], one => one != skipped),
                cancellationToken);
        }
    }

    internal readonly record struct Census(long Count, long Bytes, DateTimeOffset? Oldest)
    {
        public Census With(QueuedVersion row) => With(new Census(1, row.Size, row.Since));

        public Census With(Census other) =>
            new(Count + other.Count, Bytes + other.Bytes, Oldest is null || other.Oldest < Oldest ? other.Oldest : Oldest);
    }

    /// <summary>A pass over the rows of one bucket.</summary>
    private sealed class Round
    {
        public WalkCursor Cursor { get; set; } = WalkCursor.Start;

        public TimeSpan Listing { get; set; }

        public bool HasFailed { get; set; }

        /// <summary>The number of passes with a failure since the last success.</summary>
        public int Failures { get; set; }

        public long Ended { get; set; }

        public TimeSpan Rest { get; set; }
    }
}
