using System.Diagnostics;
using Cairn.Cluster.Sockets;

namespace Cairn.Telemetry.Metrics;

/// <summary>What the operating system and the runtime say of this process.</summary>
public sealed record ProcessReading
{
    private const string Descriptors = "/proc/self/fd";
    private const string Tasks = "/proc/self/task";

    /// <summary>In the kernel and outside.</summary>
    public required TimeSpan ProcessorTime { get; init; }

    public required long ResidentBytes { get; init; }

    public required int Threads { get; init; }

    public required DateTimeOffset Started { get; init; }

    /// <summary>Files, sockets and the like; null where the system does not tell.</summary>
    public int? OpenFiles { get; init; }

    /// <summary>Managed memory that is in use, or was until the next collection.</summary>
    public required long ManagedBytes { get; init; }

    /// <summary>Managed memory that was allocated since the start.</summary>
    public long AllocatedBytes { get; init; }

    /// <summary>Collections of garbage by generation.</summary>
    public required IReadOnlyList<int> Collections { get; init; }

    /// <summary>Bytes sent to other nodes.</summary>
    public long LinkSentBytes { get; init; }

    /// <summary>Bytes received from other nodes.</summary>
    public long LinkReceivedBytes { get; init; }

    public static ProcessReading Take()
    {
        using Process process = Process.GetCurrentProcess();
        return new ProcessReading
        {
            ProcessorTime = process.TotalProcessorTime,

            // For these two values, Process would read a file for every thread, which is a noticeable cost on an idle node.
            ResidentBytes = Environment.WorkingSet,
            Threads = Directory.Exists(Tasks) ? Directory.EnumerateFileSystemEntries(Tasks).Count() : process.Threads.Count,
            Started = process.StartTime,
            OpenFiles = Directory.Exists(Descriptors) ? Directory.EnumerateFileSystemEntries(Descriptors).Count() : null,
            ManagedBytes = GC.GetTotalMemory(forceFullCollection: false),
            AllocatedBytes = GC.GetTotalAllocatedBytes(),
            Collections = [.. Enumerable.Range(0, GC.MaxGeneration + 1).Select(GC.CollectionCount)],
            LinkSentBytes = LinkTraffic.SentBytes,
            LinkReceivedBytes = LinkTraffic.ReceivedBytes,
        };
    }
}
