using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Local;
using Cairn.Drives.Scrub;
using Cairn.Objects.Engine;
using Cairn.Objects.Healing;
using Cairn.Primitives.Jobs;
using Microsoft.Extensions.Logging;

namespace Cairn.Objects.Scrub;

/// <summary>Reads one drive through once in a while, so that damage nobody meets is found while it can be repaired.</summary>
/// <remarks>
/// Steps: (1) wait until the last complete check is old enough; (2) go on where the check stopped; (3) hand what is bad to
/// healing; (4) note on the drive how far it is.
/// Failure: a drive that goes ends its turn; the next one goes on from the last note when the drive is back, and reads
/// twice what lies between.
/// </remarks>
internal sealed class DriveScrubbing(
    DriveBay bay, RepairQueue repairs, Healer healer, ScrubOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>Bounds what is read twice after a restart, without a sync for every step.</summary>
    private static readonly TimeSpan NotePeriod = TimeSpan.FromMinutes(1);

    /// <summary>How soon a drive that was not there is looked at again.</summary>
    private static readonly TimeSpan AbsencePause = TimeSpan.FromSeconds(10);

    /// <summary>Timers end at 49 days; a note on the drive tells each time what is left of the period.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromDays(1);

    private long _bytes;
    private long _expectedBytes;
    private long _began;

    /// <summary>Checks the drive if it is time.</summary>
    /// <returns>The pause before the next turn.</returns>
    public async ValueTask<TimeSpan?> TakeTurnAsync(CancellationToken stopping)
    {
        try
        {
            TimeSpan pause = bay.Drive is { } drive ? await RunAsync(drive, stopping) : AbsencePause;
            return pause < LongestPause ? pause : LongestPause;
        }
        finally
        {
            Interlocked.Exchange(ref _expectedBytes, 0);
        }
    }

    public JobProgress Measure()
    {
        long expected = Interlocked.Read(ref _expectedBytes);
        double share = expected == 0 ? 0 : Math.Min(1, (double)Interlocked.Read(ref _bytes) / expected);
        return share == 0 ? default : new JobProgress(share, time.GetElapsedTime(_began) * ((1 - share) / share));
    }

    /// <returns>How long to wait.</returns>
    private async Task<TimeSpan> RunAsync(LocalDrive drive, CancellationToken stopping)
    {
        ScrubNote? found = await ScrubNote.ReadAsync(drive, stopping);
        if (found is not { } note)
        {
            // A new drive has nothing old enough to have rotted.
            await new ScrubNote(default, time.GetUtcNow()).WriteAsync(drive, stopping);
            return options.Period;
        }

        TimeSpan rest = note.Completed + options.Period - time.GetUtcNow(); // (1)
        if (rest > TimeSpan.Zero && rest <= options.Period) // Not by a clock that was ahead.
        {
            return rest;
        }

        if (note.Checkpoint == default && await bay.StatAsync(stopping) is { IsOk: true, Value: { } usage })
        {
            // How much is left of an interrupted check is not known.
            _began = time.GetTimestamp();
            Interlocked.Exchange(ref _expectedBytes, usage.TotalBytes - usage.FreeBytes);
        }

        Interlocked.Exchange(ref _bytes, 0);
        long findings = 0;
        long noted = time.GetTimestamp();
        DriveFault fault = await ScrubPace.RunAsync( // (2)
            drive,
            note.Checkpoint,
            options.BytesPerSecond,
            time,
            async step =>
            {
                Interlocked.Add(ref _bytes, step.ByteCount);
                findings += step.Findings.Count;
                Report(step.Findings);
                if (time.GetElapsedTime(noted) > NotePeriod)
                {
                    noted = time.GetTimestamp();
                    await (note with { Checkpoint = step.Next }).WriteAsync(drive, stopping); // (4)
                }
            },
            stopping);
        if (fault != DriveFault.None)
        {
            return AbsencePause;
        }

        Log.Scrubbed(logger, bay.Name, Interlocked.Read(ref _bytes), findings);
        await new ScrubNote(default, time.GetUtcNow()).WriteAsync(drive, stopping); // (4)
        return options.Period;
    }

    // (3)
    private void Report(IReadOnlyList<ScrubFinding> findings)
    {
        foreach (ScrubFinding finding in findings)
        {
            if (finding is { Kind: ScrubFindingKind.Shard, Key: { } key, Slot: { } slot })
            {
                repairs.Add(new RepairTicket(key, slot));
            }
            else
            {
                // The drive has it in its own journal.
                healer.OnDriveChanged();
            }
        }
    }
}
