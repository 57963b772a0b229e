namespace Cairn.Primitives.Memory;

/// <summary>Memory that is reserved in a <see cref="MemoryShare"/> until the lease is disposed.</summary>
public sealed class MemoryLease : IDisposable
{
    private MemoryShare? _share;

    internal MemoryLease(MemoryShare share, long bytes)
    {
        _share = share;
        Bytes = bytes;
    }

    public long Bytes { get; }

    /// <summary>Ends the reservation. Further calls do nothing.</summary>
    public void Dispose() => Interlocked.Exchange(ref _share, null)?.Release(Bytes);
}
