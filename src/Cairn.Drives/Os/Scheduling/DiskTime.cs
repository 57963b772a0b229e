namespace Cairn.Drives.Os.Scheduling;

/// <summary>Measures who uses a device's time, and how much work the device completes in it.</summary>
/// <remarks>
/// Purpose: the device does not report what each call cost. So every moment is divided among the calls that run in it,
/// in proportion to their estimated costs. A hit in the page cache ends at once and pays almost nothing, while a call
/// that needs several seeks stays longer and pays more.
/// Concurrency: the scheduler's lock guards it.
/// </remarks>
internal sealed class DiskTime
{
    // The calls that are admitted together take about this long. A log sync waits for them, but a disk that has fewer
    // to choose from seeks further.
    private const double TargetMs = 48;
    private const int MinSeeks = 4;
    private const int MaxSeeks = 256;

    // A shorter call probably ended in memory, which says nothing about the device.
    private const double MinSampleMs = 0.5;
    private const int SampleWeight = 16;

    // Readers wait for every call, while the buffers of an upload hide part of its wait.
    private const double WriteShare = 1.0 / 3;

    // Older use is forgotten, so that a lane neither saves up for a long burst nor pays for time that nobody wanted.
    private const double MaxLeadMs = 150;

    private double _chargedMs;
    private double _seekMs = TargetMs / MinSeeks;
    private double _backgroundLeadMs;
    private double _writeLeadMs;

    /// <summary>The time that a call with the cost of one seek would have paid if it had always been running.</summary>
    public double MsPerSeek { get; private set; }

    /// <summary>The sum of costs that the device completes within the target latency.</summary>
    public long Depth => (long)(Math.Clamp(TargetMs / _seekMs, MinSeeks, MaxSeeks) * ScheduledCall.SeekCost);

    public bool IsBackgroundAhead => _backgroundLeadMs > 0;

    /// <summary>How far background work is behind its share, from 0 to 1.</summary>
    public double BackgroundShortfall => Math.Max(0, -_backgroundLeadMs / MaxLeadMs);

    public bool AreWritesAhead => _writeLeadMs > 0;

    /// <summary>Divides the time since the last charge. Call it before any load changes.</summary>
    public void Charge(double nowMs, LaneQueue immediate, LaneQueue reads, LaneQueue writes, LaneQueue background)
    {
        double elapsed = nowMs - _chargedMs;
        _chargedMs = nowMs;
        long load = immediate.Load + reads.Load + writes.Load + background.Load;
        if (load == 0)
        {
            return;
        }

        double price = elapsed / load;
        MsPerSeek += price * ScheduledCall.SeekCost;
        _backgroundLeadMs = Limit(_backgroundLeadMs + (price * background.Load) - (elapsed * background.Share / 100));
        _writeLeadMs = Limit(_writeLeadMs + (price * (writes.Load - (WriteShare * (reads.Load + writes.Load)))));
    }

    /// <summary>Learns from a call that ended at the last charge.</summary>
    public void Record(ScheduledCall call)
    {
        if (call.Kind != DeviceCallKind.Sync && _chargedMs - call.StartMs >= MinSampleMs)
        {
            _seekMs += (Math.Min(MsPerSeek - call.StartMsPerSeek, TargetMs) - _seekMs) / SampleWeight;
        }
    }

    private static double Limit(double leadMs) => Math.Clamp(leadMs, -MaxLeadMs, MaxLeadMs);
}
