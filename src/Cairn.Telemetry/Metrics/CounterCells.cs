using System.Numerics;

namespace Cairn.Telemetry.Metrics;

/// <summary>Counters that many processors add to at the same time.</summary>
/// <remarks>
/// Purpose: each processor adds to a copy of its own, since processors that share a cache line wait for each other; reading adds the
/// copies up. Concurrency: any thread. A reader may see one counter of an event before the others.
/// </remarks>
public sealed class CounterCells(int count)
{
    private const int CellsPerCacheLine = 8;

    /// <summary>With more processors than that, some share a copy.</summary>
    private const int MostCopies = 16;

    private static readonly int Copies = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Min(Environment.ProcessorCount, MostCopies));

    // An array may begin anywhere in a cache line: so one line more than the counters need lies between two copies.
    private readonly int _stride = count + CellsPerCacheLine;
    private readonly long[] _cells = new long[(count + CellsPerCacheLine) * Copies];

    public void Add(int counter, long amount) =>
        Interlocked.Add(ref _cells[((Thread.GetCurrentProcessorId() & (Copies - 1)) * _stride) + counter], amount);

    public long Read(int counter)
    {
        long sum = 0;
        for (int cell = counter; cell < _cells.Length; cell += _stride)
        {
            sum += Volatile.Read(ref _cells[cell]);
        }

        return sum;
    }
}
