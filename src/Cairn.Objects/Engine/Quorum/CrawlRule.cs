namespace Cairn.Objects.Engine.Quorum;

/// <summary>Recognizes a drive that still writes shards, but so slowly that uploads must not wait for it.</summary>
/// <remarks>
/// Purpose: uploads advance in step with their slowest drive, so that drive has the longest queue even if it is
/// healthy. The rule therefore compares the time between responses, and not the time that a call waits.
/// </remarks>
internal static class CrawlRule
{
    private const int PaceFactor = 8;
    private const int RecordFactor = 4;

    // A record waits for a few large requests on a busy hard disk.
    private static readonly TimeSpan RecordAllowance = TimeSpan.FromMilliseconds(250);

    /// <param name="partition">The partition that is written.</param>
    /// <param name="position">The drive to judge.</param>
    /// <param name="peers">The other drives that got the same request.</param>
    /// <param name="call">The kind of the request.</param>
    public static bool IsCrawling(Partition partition, int position, PositionSet peers, DriveCall call)
    {
        DriveTiming timing = partition.Drives[position].Timing;
        TimeSpan pace = timing.QueueOf(call).Pace;
        if (pace <= DriveTiming.SlowPace)
        {
            return false;
        }

        // The calls of other nodes also lengthen the time between this node's responses. Records pass the queue of
        // shards, so they are slow only if the device is.
        bool isShared = partition.HasRemoteDrive(partition.Width);
        TimeSpan record = timing.QueueOf(DriveCall.Write).Latency.Mean;
        int ahead = 0;
        foreach (int peer in peers)
        {
            DriveTiming other = partition.Drives[peer].Timing;
            TimeSpan slowRecord = RecordAllowance + (RecordFactor * other.QueueOf(DriveCall.Write).Latency.Mean);
            bool isAhead = pace > DriveTiming.SlowPace + (PaceFactor * other.QueueOf(call).Pace);
            ahead += isAhead && (!isShared || record > slowRecord) ? 1 : 0;
        }

        return ahead * 2 >= partition.Width;
    }
}
