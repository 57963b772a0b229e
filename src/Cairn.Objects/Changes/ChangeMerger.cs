using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Changes;

/// <summary>Makes one log of what the drives have noted, and removes what nobody needs of it any more.</summary>
/// <remarks>
/// Steps: (1) this node's drives have notes, and it is this node's turn (ChangeTurn); (2) ask all drives for theirs; (3) seal what
/// the log lacks as the next segment, unless its number is taken: then look for the end of the log, and go on behind that;
/// (4) ask what was trimmed: a segment below that is one that nobody will read, and does not count; (5) have the drives drop
/// what is in the log. Without followers all that was asked for before is dropped. (6) Remove segments that were trimmed.
/// Failure: nothing is remembered that counts. Whatever is broken off is done again, and at worst followers are told of a change
/// twice. What a drive that is away has noted comes when it returns.
/// Concurrency: any number of nodes at once; the registers of the segments decide.
/// </remarks>
internal sealed class ChangeMerger(StoreEngine engine, ChangeLog log)
{
    private const int PageSize = 1000;

    /// <summary>Each drive of a partition holds all of a segment.</summary>
    private const int SegmentBytes = 64 << 10;

    /// <summary>In memory, to tell nobody twice what drives have noted at different times.</summary>
    private const int MostRemembered = 1 << 16;

    /// <summary>So many are worth a change of the document, which says that they are gone.</summary>
    private const int RemovedAtOnce = 256;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <summary>A few segments wait for more to be removed with them.</summary>
    private static readonly TimeSpan RemovalPause = TimeSpan.FromSeconds(5);

    /// <summary>With the slowest follower as far behind as it may be: see <see cref="PauseAt"/>.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(22);

    private readonly HashSet<Ballot> _known = [];
    private readonly Queue<Ballot> _order = new();

    // Merging is unnamed work, because nodes that disagree on who merges first would compete for every segment.
    private readonly ChangeTurn<Ballot> _merging = new(engine, work: null);
    private readonly ChangeTurn<long> _removing = new(engine, "remove-segments");
    private TimeSpan _pause;

    // This is set while the last state that was read had no segments to remove.
    private (long Count, long Time)? _idleSince;

    // A segment that is there, or what was trimmed; and whether none was behind it.
    private long _last;
    private bool _isEnd;

    // The state of the commits before the last turn, and whether the last segment had a single change.
    private (long Count, long Time) _commits;
    private bool _isLone = true;

    private bool IsHurried => _isLone && engine.Commits.Noted is not null && _pause < Period;

    private TimeSpan IdleDelay => engine.Environment.Time.GetAlignedDelay(Period);

    public Task RunAsync(CancellationToken stopping) =>
        engine.Jobs.Add("changes", JobPolicy.Default with { WaitAsync = WaitAsync }).RunAsync(TakeTurnAsync, stopping);

    /// <summary>How long notes wait for others to share their segment.</summary>
    /// <remarks>
    /// The log has a limit of segments. Were one sealed for each change, a follower that is away would reach it within hours. So
    /// the farther it is behind, the fuller they get: steady changes of a whole week fit.
    /// </remarks>
    /// <param name="behind">Segments that the slowest follower has not dealt with.</param>
    internal static TimeSpan PauseAt(long behind) => LongestPause * ((double)behind / ChangeLog.MostSegments);

    /// <summary>One pass over all drives.</summary>
    /// <returns>There may be more; not when too few drives answer.</returns>
    public async ValueTask<bool> MergeAsync(CancellationToken stopping)
    {
        // (2)
        DriveHandle[] drives =
            [.. engine.Drives.Where(IsAsked)];
        DriveResult<IReadOnlyList<ChangeNote>>[] noted =
            await Task.WhenAll(drives.Select(drive => drive.ListNotesAsync(Ballot.Zero, PageSize).AsTask()));

        // Asked after the notes: whoever follows by now follows from behind them.
        if ((await log.ReadStateAsync(stopping)).Value is not { } state)
        {
            _merging.Fail();
            return false;
        }

        bool isSealed = true;
        if (state.Followers.Count > 0)
        {
            List<ChangeNote> all = noted.Select(page => page.Value ?? []).Aggregate(new List<ChangeNote>(), OrderedNotes.Unite);
            isSealed = await TrySealAsync(all, state.Trimmed, stopping);
            _pause = PauseAt(Math.Max(0, _last - state.Followers.Min(follower => follower.Position)));
            await log.GiveUpLapsedAsync(state, _last, stopping);
        }

        // (5)
        Task<DriveFault>[] drops = [.. drives.Select((drive, index) =>
        {
            IEnumerable<Ballot> all = (noted[index].Value ?? []).Select(note => note.Ballot);
            Ballot[] done = [.. isSealed ? all : all.Where(_known.Contains)];
            return done.Length == 0 ? Task.FromResult(DriveFault.None) : drive.ClearNotesAsync(done).AsTask();
        })];

        // A drive that hangs holds up nobody: it is asked again.
        _ = await Task.WhenAll(drops).EndsWithinAsync(Period, engine.Environment.Time);
        if (!isSealed)
        {
            _merging.Fail();
        }

        bool areDropped = true;
        foreach (Task<DriveFault> drop in drops.Where(drop => drop.IsCompleted))
        {
            areDropped &= await drop == DriveFault.None;
        }

        return isSealed && areDropped && noted.Any(page => page.Value?.Count == PageSize);
    }

    // A lone change is sealed at once. As soon as two share a segment, the merger keeps its period, so that load makes no more segments.
    private Task WaitAsync(TimeSpan pause, CancellationToken stopping) => IsHurried
        ? log.Commits.WaitAsync(_commits, pause, stopping)
        : Task.Delay(pause, engine.Environment.Time, stopping);

    private async ValueTask<TimeSpan?> TakeTurnAsync(CancellationToken stopping)
    {
        // Every turn renews the mark. With an old one, the next wait would end at once.
        _commits = log.Commits.GetMark();
        if (!log.IsPossible)
        {
            return IdleDelay;
        }

        bool hasRemoved = await MaintainAsync(stopping);
        if (!await IsDueAsync())
        {
            _isLone = _merging.IsAtRest;
            return hasRemoved ? TimeSpan.Zero : IdleDelay;
        }

        return await MergeAsync(stopping) || hasRemoved ? TimeSpan.Zero : Period;
    }

    /// <summary>Starts the store's own followers and removes trimmed segments. Returns true if it has removed any.</summary>
    private async ValueTask<bool> MaintainAsync(CancellationToken stopping)
    {
        // Keeping the state cached costs a quorum read every second. While the log is idle, only one node needs to pay for that.
        bool isWorker = log.IsWorker;
        if (!isWorker && _idleSince is { } mark && !log.News.HasAnySince(mark))
        {
            return false;
        }

        mark = log.News.GetMark();
        ChangeLogState? state = (await log.FindStateAsync(stopping)).Value;
        _idleSince = state is not null && state.Removed >= state.Trimmed ? mark : null;
        if (isWorker)
        {
            log.Own.Start(state);
        }

        return await RemoveAsync(state, stopping);
    }

    // (1)
    private async ValueTask<bool> IsDueAsync()
    {
        Ballot? oldest = null;
        bool areMany = false;
        foreach (DriveHandle drive in engine.Drives)
        {
            if (drive.IsOwn && IsAsked(drive)
                && await drive.ListNotesAsync(Ballot.Zero, _pause > Period ? PageSize : 1) is { IsOk: true, Value.Count: > 0 } page)
            {
                Ballot first = page.Value[0].Ballot;
                oldest = oldest is null || first < oldest ? first : oldest;
                areMany |= page.Value.Count == PageSize;
            }
        }

        if (oldest is { } found)
        {
            return _merging.IsDue(found, areMany || IsHurried ? TimeSpan.Zero : _pause);
        }

        _merging.Rest();
        return false;
    }

    // (3) and (4)
    private async ValueTask<bool> TrySealAsync(List<ChangeNote> notes, long trimmed, CancellationToken stopping)
    {
        // Each step learns more of what the log has: to find its end, the last segment is read.
        for (notes.RemoveAll(IsKnown); notes.Count > 0; notes.RemoveAll(IsKnown))
        {
            long? trimmedSince = _isEnd && _last >= trimmed ? await TryAppendAsync(_last + 1, Cut(notes), stopping)
                : await TryFindEndAsync(trimmed, stopping) ? trimmed
                : null;
            if (trimmedSince is null)
            {
                return false;
            }

            trimmed = trimmedSince.Value;
        }

        return true;

        bool IsKnown(ChangeNote note) => _known.Contains(note.Ballot);
    }

    /// <returns>What is trimmed by then; null: ask again later.</returns>
    private async ValueTask<long?> TryAppendAsync(long next, List<ChangeNote> segment, CancellationToken stopping)
    {
        ObjectError error = await log.Segments.CreateAsync(next, segment, stopping);

        // Whether it was written or not, the next pass finds out.
        if (error is not (ObjectError.None or ObjectError.PreconditionFailed)
            || (await log.ReadStateAsync(stopping)).Value is not { } state)
        {
            return null;
        }

        if (next <= state.Trimmed)
        {
            // Those who remove what was trimmed may be past this number.
            await log.Segments.RemoveAsync(next, 1, stopping);
            _isEnd = false;
        }
        else if (error == ObjectError.None)
        {
            (_last, _isLone) = (next, segment.Count == 1);
            _merging.Keep();
            Remember(segment);
            log.News.Announce();
        }
        else
        {
            // Its drives may not have been told yet.
            Remember((await log.Segments.ReadAsync(next, stopping)).Value ?? []);
            (_last, _isEnd) = (next, false);
            _merging.Yield();
        }

        return state.Trimmed;
    }

    private async ValueTask<bool> TryFindEndAsync(long trimmed, CancellationToken stopping)
    {
        ObjectResult<long> end = await log.Segments.FindEndAsync(Math.Max(_last, trimmed), stopping);
        if (end.Error != ObjectError.None)
        {
            return false;
        }

        // Who sealed it may have died before the drives were told.
        if (end.Value > trimmed
            && await log.Segments.ReadAsync(end.Value, stopping) is { IsOk: true } last
            && (await log.ReadStateAsync(stopping)).Value?.Trimmed < end.Value)
        {
            Remember(last.Value);
        }

        (_last, _isEnd) = (end.Value, true);
        return true;
    }

    // (6)
    private async ValueTask<bool> RemoveAsync(ChangeLogState? state, CancellationToken stopping)
    {
        if (state is null || state.Removed >= state.Trimmed)
        {
            _removing.Rest();
            return false;
        }

        int count = (int)Math.Min(state.Trimmed - state.Removed, RemovedAtOnce);
        if (!_removing.IsDue(state.Removed, count == RemovedAtOnce ? TimeSpan.Zero : RemovalPause))
        {
            return false;
        }

        if (await log.Segments.RemoveAsync(state.Removed + 1, count, stopping) != ObjectError.None
            || await log.NoteRemovedAsync(state.Removed + count, stopping) != ObjectError.None)
        {
            _removing.Fail();
            return false;
        }

        _removing.Keep();
        return true;
    }

    private static bool IsAsked(DriveHandle drive) =>
        drive.State is DriveState.Online or DriveState.Recovering && !drive.Timing.IsAside;

    private static List<ChangeNote> Cut(List<ChangeNote> notes)
    {
        int bytes = 0;
        return [.. notes.TakeWhile(note =>
        {
            bytes += note.Key.Encoded.Length + (2 * Ballot.Size) + (note.HasOrigin ? 22 : 4);
            return bytes <= SegmentBytes;
        })];
    }

    private void Remember(IReadOnlyList<ChangeNote> segment)
    {
        foreach (ChangeNote change in segment)
        {
            if (_known.Add(change.Ballot))
            {
                _order.Enqueue(change.Ballot);
            }
        }

        while (_order.Count > MostRemembered)
        {
            _known.Remove(_order.Dequeue());
        }
    }
}
