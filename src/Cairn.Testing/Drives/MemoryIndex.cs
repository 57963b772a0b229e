using System.Collections.Immutable;
using Cairn.Drives.Index;

namespace Cairn.Testing.Drives;

/// <summary>The index of a memory drive.</summary>
/// <remarks>Concurrency: a batch replaces one immutable set, so readers need no lock and each cursor keeps its view.</remarks>
internal sealed class MemoryIndex : IDriveIndex
{
    private volatile ImmutableSortedSet<MemoryRow> _rows = ImmutableSortedSet.Create(MemoryRow.Order);

    public ValueTask<byte[]?> GetAsync(IndexFamily family, ReadOnlyMemory<byte> key) =>
        new(_rows.TryGetValue(new MemoryRow(family, key), out MemoryRow? row) ? row.Value.ToArray() : null);

    public ValueTask WriteAsync(IndexBatch batch)
    {
        ImmutableSortedSet<MemoryRow>.Builder rows = _rows.ToBuilder();
        foreach (IndexChange change in batch.Changes)
        {
            rows.Remove(new MemoryRow(change.Family, change.Key));
            if (!change.IsDelete)
            {
                rows.Add(new MemoryRow(change.Family, change.Key.ToArray(), change.Value.ToArray()));
            }
        }

        _rows = rows.ToImmutable();
        return ValueTask.CompletedTask;
    }

    public IIndexCursor OpenCursor(IndexFamily family, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        new MemoryCursor(_rows, new IndexRange(family, lower.ToArray(), upper.ToArray()));

    public (IIndexCursor First, IIndexCursor Second) OpenCursors(IndexRange first, IndexRange second)
    {
        ImmutableSortedSet<MemoryRow> rows = _rows;
        return (new MemoryCursor(rows, first), new MemoryCursor(rows, second));
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
