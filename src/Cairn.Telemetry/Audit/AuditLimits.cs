using Cairn.Primitives.Scheduling;

namespace Cairn.Telemetry.Audit;

/// <summary>Bounds of the audit log.</summary>
internal static class AuditLimits
{
    /// <summary>
    /// Records that wait in memory for each destination: tens of thousands, which bridges a disk that pauses for some seconds,
    /// and more than the longest record, which names a thousand deleted keys.
    /// </summary>
    public const int MaxBufferedBytes = 16 << 20;

    /// <summary>Records that wait on disk for the webhook: one to two million.</summary>
    public const long MaxQueuedBytes = 1L << 30;

    /// <summary>The size at which the next file of the queue begins; received ones are removed.</summary>
    public const long QueueFileBytes = 16 << 20;

    /// <summary>What the webhook reads from the queue at a time.</summary>
    public const int ReadBytes = 256 << 10;

    /// <summary>A receiver that needs longer than this gets the same records again.</summary>
    public static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(30);

    /// <summary>How long the end of a node waits for records to be written and sent.</summary>
    public static readonly TimeSpan EndTime = TimeSpan.FromSeconds(5);

    /// <summary>A disk with room again, or a receiver that is back, gets its records within this time.</summary>
    public static readonly Backoff Retries = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(30));
}
