using Cairn.Admin.Status;
using Cairn.Client.Admin;
using Cairn.Objects.Engine.Quorum;
using Cairn.Telemetry.History;
using Cairn.Telemetry.Metrics;

namespace Cairn.Admin.Metrics.History;

/// <summary>Turns counters, which only grow, into what happened since the last sample.</summary>
/// <remarks>Only requests of S3 count, so that an open console does not chart itself. Concurrency: one caller at a time.</remarks>
internal sealed class HistorySampler(TimeProvider time)
{
    private long _sampledAt = time.GetTimestamp();
    private long[] _counts = [];
    private long[] _firstBytes = [];
    private Dictionary<string, DriveCallCounts> _drives = [];

    public HistoryRow Take(MetricReading reading)
    {
        OperationCounters[] operations = [.. reading.Requests.Operations.Where(operation => operation is { Api: "s3", IsUsed: true })];
        Dictionary<string, DriveCallCounts> drives = (reading.Own?.Drives ?? []).ToDictionary(drive => drive.Id, reading.CallsOf);
        long[] counts = [.. Enum.GetValues<HistoryCounter>().Select(counter => Read(counter, reading, operations, drives.Values))];
        long[][] classes = [.. operations.Select(operation => operation.FirstByte.Counts)];
        long[] firstBytes = [.. Enumerable.Range(0, DurationBounds.Count).Select(index => classes.Sum(one => one[index]))];
        TimeSpan elapsed = time.GetElapsedTime(_sampledAt);
        CapacityReport capacity = reading.ComputeCapacity(time.GetUtcNow());
        HistoryRow row = new()
        {
            // The middle lies in the right interval even if the timer is early or late.
            Time = (time.GetUtcNow() - (elapsed / 2)).ToUnixTimeSeconds(),
            Seconds = Math.Round(elapsed.TotalSeconds, 2),
            Counts = Subtract(counts, _counts),
            FirstBytes = Subtract(firstBytes, _firstBytes),
            SlowestDriveMicroseconds = drives.Max(drive => MeanMicroseconds(drive.Value, _drives.GetValueOrDefault(drive.Key))),
            MemoryBytes = reading.Process.ResidentBytes,
            UsedBytes = capacity.Missing.Count == 0 ? capacity.Used : null,
            Versions = reading.Stored?.Versions,
            SitesBehindMilliseconds = reading.Site is null ? null : HistoryRow.KeepFurthestBehind(reading.Site.Others
                .Where(other => other.Pending is not null)
                .Select(other => KeyValuePair.Create(other.Member.Name, (long)other.Behind.TotalMilliseconds))),
        };
        (_sampledAt, _counts, _firstBytes, _drives) = (time.GetTimestamp(), counts, firstBytes, drives);
        return row;
    }

    private static long Read(
        HistoryCounter counter, MetricReading reading, OperationCounters[] operations, IEnumerable<DriveCallCounts> drives) =>
        counter switch
        {
            HistoryCounter.Requests => operations.Sum(operation => operation.Ended),
            HistoryCounter.ClientErrors => operations.Sum(operation => operation.EndedInClass("4xx")),

            // A client that asks for a feature that Cairn lacks is no sign of trouble.
            HistoryCounter.ServerErrors =>
                operations.Sum(operation => operation.EndedIn(RequestOutcome.Unavailable) + operation.EndedIn(RequestOutcome.Failed)),
            HistoryCounter.SentBytes => operations.Sum(operation => operation.Sent),
            HistoryCounter.ReceivedBytes => operations.Sum(operation => operation.Received),
            HistoryCounter.LinkBytes => reading.Process.LinkSentBytes,
            HistoryCounter.HealedBytes => reading.Healing.Drives.Sum(drive => drive.HealedBytes),
            HistoryCounter.DriveCalls => drives.Sum(drive => drive.Reads + drive.Writes),
            HistoryCounter.DriveMicroseconds => drives.Sum(drive => (long)drive.Waited.TotalMicroseconds),
            HistoryCounter.Gets => operations.Where(one => one.Operation is "GetObject").Sum(one => one.Ended),
            HistoryCounter.Puts => operations.Where(one => one.Operation is "PutObject" or "UploadPart").Sum(one => one.Ended),
            _ => throw new ArgumentOutOfRangeException(nameof(counter)),
        };

    // A sum over drives falls when a drive leaves the layout.
    private static long[] Subtract(long[] now, long[] before) =>
        [.. now.Select((count, index) => Math.Max(0, count - before.ElementAtOrDefault(index)))];

    private static long? MeanMicroseconds(DriveCallCounts now, DriveCallCounts before) =>
        now.Reads + now.Writes - before.Reads - before.Writes is > 0 and var calls
            ? (long)(now.Waited - before.Waited).TotalMicroseconds / calls
            : null;
}
