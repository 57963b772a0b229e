namespace Cairn.Telemetry.Metrics;

/// <summary>What is counted of the requests for one operation.</summary>
/// <remarks>Concurrency: any thread. Memory is taken with the first request, since most operations never have one.</remarks>
/// <param name="api">The protocol: s3, sts, admin, minio or metrics.</param>
/// <param name="operation">The operation's name in it.</param>
public sealed class OperationCounters(string api, string operation)
{
    // Places of the counters: first one for each outcome, then the classes of both histograms.
    private static readonly int Durations = RequestOutcomes.Count;
    private static readonly int FirstBytes = Durations + DurationBounds.Count;
    private static readonly int DurationSum = FirstBytes + DurationBounds.Count;
    private static readonly int FirstByteSum = DurationSum + 1;
    private static readonly int ReceivedSum = DurationSum + 2;
    private static readonly int SentSum = DurationSum + 3;
    private static readonly int Count = DurationSum + 4;

    private CounterCells? _cells;

    public string Api => api;

    public string Operation => operation;

    /// <summary>There was at least one request.</summary>
    public bool IsUsed => Volatile.Read(ref _cells) is not null;

    public long Received => Read(ReceivedSum);

    public long Sent => Read(SentSum);

    public HistogramReading Duration => ReadHistogram(Durations, DurationSum);

    public HistogramReading FirstByte => ReadHistogram(FirstBytes, FirstByteSum);

    /// <summary>Requests that have ended.</summary>
    public long Ended => Enum.GetValues<RequestOutcome>().Sum(EndedIn);

    /// <summary>Requests that ended in one way.</summary>
    public long EndedIn(RequestOutcome outcome) => Read((int)outcome);

    /// <summary>Requests that ended with a status of a class, such as 4xx.</summary>
    public long EndedInClass(string name) =>
        Enum.GetValues<RequestOutcome>().Where(outcome => RequestOutcomes.ClassOf(outcome) == name).Sum(EndedIn);

    /// <param name="outcome">How the request ended.</param>
    /// <param name="firstByte">From its start to the first byte of the answer.</param>
    /// <param name="duration">From its start to its end.</param>
    /// <param name="received">Bytes of its body.</param>
    /// <param name="sent">Bytes of the answer's body.</param>
    public void Add(RequestOutcome outcome, TimeSpan firstByte, TimeSpan duration, long received, long sent)
    {
        CounterCells cells = Volatile.Read(ref _cells) ?? Begin();
        cells.Add(Durations + DurationBounds.Find(duration), 1);
        cells.Add(DurationSum, duration.Ticks);
        cells.Add(FirstBytes + DurationBounds.Find(firstByte), 1);
        cells.Add(FirstByteSum, firstByte.Ticks);
        if (received > 0)
        {
            cells.Add(ReceivedSum, received);
        }

        if (sent > 0)
        {
            cells.Add(SentSum, sent);
        }

        // Last: a request that counts as ended has its figures in.
        cells.Add((int)outcome, 1);
    }

    private CounterCells Begin()
    {
        CounterCells made = new(Count);
        return Interlocked.CompareExchange(ref _cells, made, null) ?? made;
    }

    private long Read(int counter) => Volatile.Read(ref _cells)?.Read(counter) ?? 0;

    private HistogramReading ReadHistogram(int first, int sum)
    {
        long[] counts = new long[DurationBounds.Count];
        for (int index = 0; index < counts.Length; index++)
        {
            counts[index] = Read(first + index);
        }

        return new HistogramReading(counts, TimeSpan.FromTicks(Read(sum)).TotalSeconds);
    }
}
