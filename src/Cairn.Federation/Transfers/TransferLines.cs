using Cairn.Federation.Formats;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Transfers;

/// <summary>The transfers from one site that are in memory, and the order in which they start.</summary>
/// <remarks>
/// Rule: each bucket has a line for each lane, and the lines take turns while the lane's window has room. A line without a running
/// transfer need not wait for room, so neither a backlog nor a bandwidth limit of one bucket holds up another.
/// Concurrency: any caller.
/// </remarks>
internal sealed class TransferLines
{
    /// <summary>In all lines together. Further versions wait only in their rows.</summary>
    private const int MostKept = 8192;

    private const int MostInLine = 1024;

    /// <summary>It bounds the memory of the transfers that start without room.</summary>
    private const int MostLinesRunning = 8;

    private readonly Lock _gate = new();
    private readonly HashSet<SlotName> _names = [];

    // The line that has started a transfer last is at the end.
    private readonly List<Line> _lines = [];

    public bool Has(SlotName name)
    {
        lock (_gate)
        {
            return _names.Contains(name);
        }
    }

    public int CountWaiting(string bucket)
    {
        lock (_gate)
        {
            return _lines.Where(line => line.Bucket == bucket).Sum(line => line.Waiting.Count);
        }
    }

    /// <param name="transfer">The transfer.</param>
    /// <param name="bucketBytes">The window that the bucket's bandwidth limit leaves for it.</param>
    /// <returns>False if the version has a transfer already, or there is no room.</returns>
    public bool TryAdd(Transfer transfer, long bucketBytes)
    {
        lock (_gate)
        {
            Line line = FindLine(transfer) ?? new Line(transfer.Name.Bucket, BodyFetcher.LaneOf(transfer.Size));
            bool isFull = line.Waiting.Count >= MostInLine || (_names.Count >= MostKept && line.Waiting.Count > 0);
            if (isFull || !_names.Add(transfer.Name))
            {
                return false;
            }

            if (line is { Waiting.Count: 0, Running.Count: 0 })
            {
                _lines.Insert(0, line);
            }

            line.MostBytes = bucketBytes;
            line.Waiting.Enqueue(transfer);
            return true;
        }
    }

    /// <summary>Returns the transfers that may start now. Each must be passed to End.</summary>
    /// <param name="lane">The lane.</param>
    /// <param name="window">The window of one node.</param>
    /// <param name="nodes">The number of nodes that run transfers.</param>
    public List<Transfer> Start(SiteLane lane, long window, int nodes)
    {
        List<Transfer> started = [];
        lock (_gate)
        {
            while (FindDue(lane, window * nodes, window) is { } line)
            {
                Transfer transfer = line.Waiting.Dequeue();
                line.Load += line.Running[transfer] = line.WeightOf(transfer, window);
                _lines.Remove(line);
                _lines.Add(line);
                started.Add(transfer);
            }
        }

        return started;
    }

    public void End(Transfer transfer)
    {
        lock (_gate)
        {
            Line line = FindLine(transfer)!;
            line.Running.Remove(transfer, out long weight);
            line.Load -= weight;
            _names.Remove(transfer.Name);
            _lines.RemoveAll(static one => one is { Waiting.Count: 0, Running.Count: 0 });
        }
    }

    /// <summary>Drops the waiting transfers, and waits for the running ones.</summary>
    public Task ClearAsync()
    {
        lock (_gate)
        {
            foreach (Line line in _lines)
            {
                while (line.Waiting.TryDequeue(out Transfer? dropped))
                {
                    _names.Remove(dropped.Name);
                    dropped.Ended.SetResult(null);
                }
            }

            _lines.RemoveAll(static line => line.Running.Count == 0);
            return Task.WhenAll(_lines.SelectMany(line => line.Running.Keys).Select(transfer => transfer.WaitAsync()));
        }
    }

    private Line? FindLine(Transfer transfer) =>
        _lines.Find(line => line.Bucket == transfer.Name.Bucket && line.Lane == BodyFetcher.LaneOf(transfer.Size));

    private Line? FindDue(SiteLane lane, long room, long window)
    {
        room -= _lines.Sum(line => line.Lane == lane ? line.Load : 0);
        bool mayExceed = _lines.Count(line => line.Lane == lane && line.Running.Count > 0) < MostLinesRunning;
        return _lines.Find(line => line.Lane == lane && line.Waiting.TryPeek(out Transfer? next) && (line.Running.Count == 0
            ? mayExceed || line.WeightOf(next, window) <= room
            : line.WeightOf(next, window) <= Math.Min(room, line.MostBytes - line.Load)));
    }

    private sealed class Line(string bucket, SiteLane lane)
    {
        public string Bucket => bucket;

        public SiteLane Lane => lane;

        public Queue<Transfer> Waiting { get; } = [];

        /// <summary>The running transfers, with their weights.</summary>
        public Dictionary<Transfer, long> Running { get; } = [];

        public long Load { get; set; }

        public long MostBytes { get; set; }

        // Every transfer has a run in flight, however small the window is.
        public long WeightOf(Transfer transfer, long window) =>
            Math.Max(TransferWindow.WeightOf(transfer.Size, Math.Min(window, MostBytes)), Math.Min(transfer.Size, PieceRange.MostBytes));
    }
}
