using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Objects.Documents;
using Cairn.Primitives.Scheduling;
using Cairn.Telemetry.History;

namespace Cairn.Admin.Metrics.History;

/// <summary>Samples this node's metrics into its rings, and saves the rings on its drives.</summary>
/// <remarks>
/// Idle: the rings are saved only right after activity and when the node stops, so that idle drives can spin down.
/// Failure: a crash loses what came after the last save; charts show a gap there. Nothing is saved before the old history was read.
/// Concurrency: one job takes the steps; anybody may save.
/// </remarks>
public sealed class HistoryRecorder(MetricSource source, NodeDocument file, TimeProvider time)
{
    /// <summary>The whole file is written each time: some hundred kilobytes at most.</summary>
    private static readonly TimeSpan SavePeriod = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan SamplePeriod = TimeSpan.FromSeconds(HistoryRings.SampleSeconds);

    private readonly HistorySampler _sampler = new(time);
    private volatile MetricReading? _last;
    private long _savedAt = time.GetTimestamp();
    private long _driveActivity;
    private int _isSaving;

    public HistoryRings Rings { get; } = new();

    /// <summary>The number of saves, including those of earlier processes. It identifies the newest copy of the file.</summary>
    internal long SaveCount { get; private set; }

    /// <returns>The pause until the end of the interval, so that all nodes sample at the same moment.</returns>
    public async ValueTask<TimeSpan?> StepAsync(CancellationToken stopping)
    {
        MetricReading reading = await source.ReadAsync(stopping);
        long driveActivity = file.DriveActivity;
        bool isActive = driveActivity != _driveActivity;
        if (_last is { } last)
        {
            HistoryRow sample = _sampler.Take(reading);
            Rings.Add(sample);
            MarkDrives(last, reading);
            isActive |= sample[HistoryCounter.Requests] > 0;
        }
        else
        {
            await RestoreAsync(reading, stopping);
        }

        (_last, _driveActivity) = (reading, driveActivity);
        if (isActive && time.GetElapsedTime(_savedAt) >= SavePeriod)
        {
            await SaveAsync();
        }

        return time.GetAlignedDelay(SamplePeriod);
    }

    public async Task SaveAsync()
    {
        if (_last is not { } last || Interlocked.Exchange(ref _isSaving, 1) != 0)
        {
            return;
        }

        try
        {
            _savedAt = time.GetTimestamp();
            await file.WriteAsync(Rings.ToSaved(++SaveCount, last.Own?.Version).Encode());
        }
        finally
        {
            Volatile.Write(ref _isSaving, 0);
        }
    }

    private async Task RestoreAsync(MetricReading reading, CancellationToken stopping)
    {
        byte[][] copies = await file.ReadCopiesAsync(stopping);
        SavedHistory? saved = copies.Select(SavedHistory.TryDecode).OfType<SavedHistory>().MaxBy(copy => copy.Number);
        if (saved is not null)
        {
            Rings.Restore(saved);
            SaveCount = saved.Number;
        }

        Rings.Add(saved is null || saved.Version == reading.Own?.Version
            ? new MetricMark(time.GetUtcNow(), reading.Node, "start", "Started")
            : new MetricMark(time.GetUtcNow(), reading.Node, "update", $"Updated to {reading.Own?.Version}"));
    }

    private void MarkDrives(MetricReading before, MetricReading now)
    {
        foreach (DriveStatus drive in now.Own?.Drives ?? [])
        {
            if (before.Own?.Drives.FirstOrDefault(old => old.Id == drive.Id)?.State != drive.State)
            {
                Rings.Add(new MetricMark(time.GetUtcNow(), now.Node, "drive", $"Drive {drive.Path ?? drive.Id} is {drive.State}"));
            }
        }
    }
}
