using Cairn.Drives.Os;
using Cairn.Primitives.Memory;
using Cairn.Primitives.Resources;
using Cairn.Primitives.Scheduling;
using Cairn.Server.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Composition;

/// <summary>Derives the connection limit of a process from its descriptors and its memory, and disconnects stalled clients.</summary>
/// <remarks>See: docs/deploy/sizing.md.</remarks>
internal sealed class ProcessLimits : IDisposable
{
    /// <summary>Enough for an operator and for health checks, however many files the drives keep open.</summary>
    private const int MinConnections = 32;

    /// <summary>Counting takes time in proportion to the open files, so it is not repeated for every connection.</summary>
    private static readonly TimeSpan CountPeriod = TimeSpan.FromSeconds(2);

    private readonly DescriptorBudget _descriptors;
    private readonly MemoryBudget _memory;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private long? _countedAt;
    private int _capacity;
    private volatile FileCount? _openFiles;

    public ProcessLimits(DescriptorBudget descriptors, MemoryBudget memory, TimeProvider time, ILogger logger)
    {
        _descriptors = descriptors;
        _memory = memory;
        _time = time;
        Connections = new ConnectionLimit(GetCapacity, time);
        _ = WatchAsync(new StallWatch(Connections, memory), logger, _stop.Token);
    }

    public ConnectionLimit Connections { get; }

    public void ReportTo(NodeResources resources)
    {
        resources.Add(Connections.FindShortage);
        resources.Add(FindDescriptorShortage);
        resources.Add(FindMemoryShortage);
        resources.Add(SystemLimits.FindThreadShortage);
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

    private async Task WatchAsync(StallWatch watch, ILogger logger, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                await Task.Delay(_time.GetAlignedDelay(StallWatch.Period), _time, stop);
                int disconnected = watch.Sweep();
                if (disconnected > 0)
                {
                    Log.StalledClientsDisconnected(logger, disconnected);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The process is stopping.
        }
    }

    private int GetCapacity(int connections)
    {
        if (_countedAt is not { } countedAt || _time.GetElapsedTime(countedAt) >= CountPeriod)
        {
            int otherFiles = Math.Min(SystemLimits.CountOpenFiles(), _descriptors.Limit) - connections;
            int planned = Math.Min(_descriptors.Connections, _memory.MaxConnections);
            _capacity = Math.Clamp(_descriptors.CountConnectionsBeside(otherFiles), MinConnections, planned);
            _countedAt = _time.GetTimestamp();
        }

        return _capacity;
    }

    private ResourceShortage? FindDescriptorShortage()
    {
        const string Remedy = "Raise the limit (LimitNOFILE with systemd, or ulimit -n), and restart the node.";
        if (_memory.LargeRequests.WasOutOfLeases || _memory.Downloads.WasOutOfLeases)
        {
            string refusing = $"The node refuses transfers, because its limit of {_descriptors.Limit} open files allows only "
                + $"{_memory.Downloads.MaxLeases} uploads and as many downloads at once. {Remedy}";
            return new ResourceShortage("descriptors", refusing, IsExhausted: true);
        }

        int open = GetOpenFiles();
        if (open < _descriptors.Limit * 0.9)
        {
            return null;
        }

        string message = $"The node has {open} files open, and its limit is {_descriptors.Limit}. It accepts fewer connections. {Remedy}";
        return new ResourceShortage("descriptors", message, IsExhausted: open == _descriptors.Limit);
    }

    // Anybody may ask for the node's health, as often as they like.
    private int GetOpenFiles()
    {
        if (_openFiles is not { } last || _time.GetElapsedTime(last.CountedAt) >= CountPeriod)
        {
            last = new FileCount(Math.Min(SystemLimits.CountOpenFiles(), _descriptors.Limit), _time.GetTimestamp());
            _openFiles = last;
        }

        return last.Count;
    }

    private ResourceShortage? FindMemoryShortage()
    {
        (string Name, MemoryShare Share)[] shares =
        [
            ("small requests", _memory.SmallRequests), ("uploads", _memory.LargeRequests),
            ("downloads", _memory.Downloads), ("queries", _memory.Queries),
        ];
        string[] refused = [.. shares.Where(each => each.Share.WasOutOfBytes).Select(each => each.Name)];
        if (refused.Length == 0)
        {
            return null;
        }

        string message = $"The node refuses {string.Join(" and ", refused)} for lack of memory. Its limit is {_memory.Limit}. "
            + "Raise the limit, add nodes, or lower the concurrency of your clients.";
        return new ResourceShortage("memory", message, IsExhausted: true);
    }

    private sealed record FileCount(int Count, long CountedAt);
}
