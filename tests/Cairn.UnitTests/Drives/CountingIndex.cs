using Cairn.Drives.Index;

namespace Cairn.UnitTests.Drives;

/// <summary>Counts the lookups and the cursors of an index.</summary>
internal sealed class CountingIndex(IDriveIndex inner) : IDriveIndex
{
    public int Lookups { get; private set; }

    public int Scans { get; private set; }

    public Action<IndexFamily>? OnLookup { get; init; }

    public IReadOnlyList<byte[]>? PendingAtOpening => inner.PendingAtOpening;

    public ValueTask<byte[]?> GetAsync(IndexFamily family, ReadOnlyMemory<byte> key)
    {
        Lookups++;
        OnLookup?.Invoke(family);
        return inner.GetAsync(family, key);
    }

    public ValueTask WriteAsync(IndexBatch batch) => inner.WriteAsync(batch);

    public IIndexCursor OpenCursor(IndexFamily family, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper)
    {
        Scans++;
        return inner.OpenCursor(family, lower, upper);
    }

    public ValueTask DisposeAsync() => inner.DisposeAsync();
}
