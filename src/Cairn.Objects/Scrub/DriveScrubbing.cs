using Cairn.Drives;
using Cairn.Drives.Format;
using Cairn.Drives.Local;
using Cairn.Drives.Scrub;
using Cairn.Objects.Engine;
using Cairn.Objects.Healing;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Scrub;

/// <summary>Reads one drive through once in a while, so that damage nobody meets is found while it can be repaired.</summary>
/// <remarks>
/// Steps: (1) wait until the last complete check is old enough, unless an older release has left shards without proofs;
/// (2) go on where the check stopped; (3) hand what is bad to healing; (4) note on the drive how far it is.
/// Failure: a drive that goes ends its turn; the next one goes on from the last note when the drive is back, and reads
/// twice what lies between.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="healer">Repairs damaged registers.</param>
/// <param name="options">The period and the rate.</param>
/// <param name="name">The name of the drive in the log.</param>
internal sealed class DriveScrubbing(StoreEngine engine, Healer healer, ScrubOptions options, string name)
{
    /// <summary>A step takes much less than a second, so that the rate is even.</summary>
    private const long MaxStepBytes = 2 << 20;

    /// <summary>New data is scrubbed too, so a scrub can take longer than its weight says.</summary>
    private const double MaxProgress = 0.99;

    /// <summary>Bounds what is read twice after a restart, without a sync for every step.</summary>
    private static readonly TimeSpan NotePeriod = TimeSpan.FromMinutes(1);

    /// <summary>How soon a drive that was not there is looked at again.</summary>
    private static readonly TimeSpan AbsencePause = TimeSpan.FromSeconds(10);

    /// <summary>How often a drive asks whether the other nodes have been upgraded too.</summary>
    private static readonly TimeSpan UpgradePause = TimeSpan.FromMinutes(1);

    /// <summary>Timers end at 49 days; a note on the drive tells each time what is left of the period.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromDays(1);

    private readonly TimeProvider _time = engine.Environment.Time;
    private readonly RemainingTime _remaining = new(engine.Environment.Time);
    private long _done;
    private long _total;

    /// <summary>Writes the node's vote on the layout to its drives again. Null if the node has no vote.</summary>
    public Func<CancellationToken, ValueTask>? SaveVoteAsync { get; init; }

    /// <summary>Whether all nodes write proofs. Until then, new shards may lack them, and restarts would disturb the comparisons.</summary>
    public Func<CancellationToken, ValueTask<bool>> IsUpgradeCompleteAsync { get; init; } = static _ => new(true);

    /// <summary>Checks the drive if it is time.</summary>
    /// <param name="drive">Null while the drive is offline.</param>
    /// <param name="stopping">Ends the turn.</param>
    /// <returns>The pause before the next turn.</returns>
    public async ValueTask<TimeSpan?> TakeTurnAsync(LocalDrive? drive, CancellationToken stopping)
    {
        try
        {
            TimeSpan pause = drive is null ? AbsencePause : await RunAsync(drive, stopping);
            return pause < LongestPause ? pause : LongestPause;
        }
        finally
        {
            Interlocked.Exchange(ref _total, 0);
        }
    }

    public JobProgress Measure()
    {
        double total = Interlocked.Read(ref _total);
        return total == 0
            ? default
            : new JobProgress(Math.Min(MaxProgress, Interlocked.Read(ref _done) / total), _remaining.Estimate(total));
    }

    /// <returns>How long to wait.</returns>
    private async Task<TimeSpan> RunAsync(LocalDrive drive, CancellationToken stopping)
    {
        // Every turn checks the documents, because they are few and small.
        if (await drive.ScrubDocumentsAsync(stopping) is { IsOk: true, Value: [_, ..] repaired })
        {
            Log.DocumentsRepaired(engine.Jobs.Logger, name, repaired);
        }

        await ScrubVoteAsync(drive, stopping);
        ScrubNote? note = await ScrubNote.ReadAsync(drive, stopping);
        bool awaitsUpgrade = drive.Upgraded != Ballot.Zero && note?.Upgrade != drive.Upgraded.ToString();
        if (awaitsUpgrade && await IsUpgradeCompleteAsync(stopping))
        {
            note = new ScrubNote(default, DateTimeOffset.UnixEpoch) { Upgrade = drive.Upgraded.ToString() };
            await note.WriteAsync(drive, stopping);
        }
        else if (note is null)
        {
            // A new drive has nothing old enough to have rotted.
            await new ScrubNote(default, _time.GetUtcNow()).WriteAsync(drive, stopping);
            return awaitsUpgrade ? UpgradePause : options.GetPeriod(isSlow: false);
        }

        TimeSpan period = options.GetPeriod(note.IsSlow);
        TimeSpan rest = note.Completed + period - _time.GetUtcNow(); // (1)
        if (rest > TimeSpan.Zero && rest <= period) // Not by a clock that was ahead.
        {
            return awaitsUpgrade && rest > UpgradePause ? UpgradePause : rest;
        }

        long? left = await WeighAsync(drive, note.Checkpoint, stopping);
        _remaining.Begin(note.Weight);
        Interlocked.Exchange(ref _done, note.Weight);
        Interlocked.Exchange(ref _total, (note.Weight + left) ?? 0);
        return await ScrubAsync(drive, note, stopping);
    }

    // Either file may be an older one, so the vote comes from the node's memory.
    private async ValueTask ScrubVoteAsync(LocalDrive drive, CancellationToken stopping)
    {
        if (SaveVoteAsync is null || await ReadAsync() is not ({ IsPlainDamaged: true } or { IsCopyDamaged: true }))
        {
            return;
        }

        try
        {
            await SaveVoteAsync(stopping);
        }
        catch (IOException)
        {
            // The next turn tries again, and the failing drives are reported elsewhere.
        }

        if (await ReadAsync() is { IsIntact: true })
        {
            Log.DocumentsRepaired(engine.Jobs.Logger, name, [$"documents/{DriveDocuments.VoteName}"]);
        }

        async ValueTask<DocumentCopies?> ReadAsync() =>
            await drive.ReadDocumentCopiesAsync(DriveDocuments.VoteName, stopping) is { IsOk: true } read ? read.Value : null;
    }

    /// <returns>The work that is left, or null if the index cannot be read to its end.</returns>
    private async ValueTask<long?> WeighAsync(LocalDrive drive, ScrubCheckpoint from, CancellationToken stopping)
    {
        long weight = 0;
        while (await TakeStepAsync(() => drive.WeighAsync(from, stopping), stopping) is { } step)
        {
            weight += step.Weight;
            from = step.Next;
            if (step.IsEnd)
            {
                return weight;
            }
        }

        return null;
    }

    // (2)
    private async ValueTask<TimeSpan> ScrubAsync(LocalDrive drive, ScrubNote note, CancellationToken stopping)
    {
        long stepBytes = Math.Min(MaxStepBytes, options.BytesPerSecond ?? MaxStepBytes);
        long bytes = 0;
        long slowBytes = 0;
        long findings = 0;
        long noted = _time.GetTimestamp();
        ShardProving proving = new(engine, drive);
        ReferrerSearch search = new(engine, drive);
        while (await TakeStepAsync(() => drive.ScrubAsync(note.Checkpoint, stepBytes, proving.PositionOf, stopping), stopping)
            is { } step)
        {
            bytes += step.ByteCount;
            slowBytes += drive.IsSlow ? step.ByteCount : 0;
            findings += step.Findings.Count;
            Report(step.Findings, search);
            await search.RunAsync(step.IsEnd, stopping);
            await ProveAsync(proving, step.Unproven, stopping);
            if (step.IsEnd)
            {
                Log.Scrubbed(engine.Jobs.Logger, name, bytes, findings);
                note = new ScrubNote(default, _time.GetUtcNow()) { IsSlow = slowBytes > bytes / 2, Upgrade = note.Upgrade };
                await note.WriteAsync(drive, stopping); // (4)
                return options.GetPeriod(note.IsSlow);
            }

            note = note with { Checkpoint = step.Next, Weight = Interlocked.Add(ref _done, step.Weight) };
            _remaining.Note(note.Weight);
            if (_time.GetElapsedTime(noted) > NotePeriod)
            {
                noted = _time.GetTimestamp();
                await note.WriteAsync(drive, stopping); // (4)
            }
        }

        return AbsencePause;
    }

    /// <returns>Null if the drive has failed.</returns>
    private async ValueTask<ScrubStep?> TakeStepAsync(
        Func<ValueTask<DriveResult<ScrubStep>>> read, CancellationToken stopping)
    {
        using BackgroundScope scope = engine.Pace.Begin(BackgroundKind.Routine);
        long started = _time.GetTimestamp();
        if (await read() is not { IsOk: true, Value: var step })
        {
            return null;
        }

        await engine.Pace.RestAsync(step.ByteCount, stopping);
        TimeSpan due = TimeSpan.FromSeconds(((double)step.ByteCount / options.BytesPerSecond) ?? 0);
        TimeSpan rest = due - _time.GetElapsedTime(started);
        if (rest > TimeSpan.Zero)
        {
            await Task.Delay(rest, _time, stopping);
        }

        return step;
    }

    // (3)
    private async ValueTask ProveAsync(ShardProving proving, IReadOnlyList<UnprovenShard> shards, CancellationToken stopping)
    {
        if (shards.Count > 0)
        {
            await engine.Pace.RunAsync(
                BackgroundKind.Routine, shards.Count, index => proving.RunAsync(shards[index], stopping), stopping, drives: 1);
        }
    }

    // (3)
    private void Report(IReadOnlyList<ScrubFinding> findings, ReferrerSearch search)
    {
        foreach (ScrubFinding finding in findings)
        {
            if (finding is { Kind: ScrubFindingKind.Shard, Key: { } key, Slot: { } slot })
            {
                engine.Repairs.Add(new RepairTicket(key, slot));
            }
            else if (finding.Data is { } shard)
            {
                search.Add(shard);
            }
            else
            {
                // The drive has it in its own journal.
                healer.OnDriveChanged();
            }
        }
    }
}
