namespace Cairn.Tables.Streaming;

/// <summary>Counts one node's work for a source. It is thread-safe, and outlives changes of the source.</summary>
internal sealed class SourceCounters
{
    private long _rows;
    private long _rejected;
    private long _misfits;
    private long _errors;

    public void CountMessages(int rows, int rejected, int misfits)
    {
        Interlocked.Add(ref _rows, rows);
        Interlocked.Add(ref _rejected, rejected);
        Interlocked.Add(ref _misfits, misfits);
    }

    public void CountError() => Interlocked.Increment(ref _errors);

    public SourceMetrics ToMetrics(string name, SourceState state, long? lag) => new(
        name, state, lag, Volatile.Read(ref _rows), Volatile.Read(ref _rejected), Volatile.Read(ref _errors), Volatile.Read(ref _misfits));
}
