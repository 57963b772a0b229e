using System.Collections.Immutable;
using Cairn.Drives.Index;

namespace Cairn.Testing.Drives;

/// <summary>Walks a range of one snapshot of a <see cref="MemoryIndex"/>. An empty upper bound means the end of the family.</summary>
internal sealed class MemoryCursor : IIndexCursor
{
    private readonly ImmutableSortedSet<MemoryRow> _rows;
    private readonly IndexFamily _family;
    private readonly int _first;
    private readonly int _end;
    private int _position;

    public MemoryCursor(ImmutableSortedSet<MemoryRow> rows, IndexRange range)
    {
        _rows = rows;
        _family = range.Family;
        _first = CountBelow(_family, range.Lower);
        _end = CountBelow(range.Upper.IsEmpty ? _family + 1 : _family, range.Upper);
        _position = _first - 1;
    }

    public ReadOnlySpan<byte> Key => _rows[_position].Key.Span;

    public ReadOnlySpan<byte> Value => _rows[_position].Value.Span;

    public bool MoveNext() => ++_position < _end;

    public bool Seek(ReadOnlySpan<byte> key)
    {
        _position = Math.Max(_first, CountBelow(_family, key.ToArray()));
        return _position < _end;
    }

    public void Dispose()
    {
        // The garbage collector frees the snapshot.
    }

    private int CountBelow(IndexFamily family, ReadOnlyMemory<byte> key)
    {
        int found = _rows.IndexOf(new MemoryRow(family, key));
        return found >= 0 ? found : ~found;
    }
}
