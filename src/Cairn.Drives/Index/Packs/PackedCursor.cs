using Cairn.Drives.Os;

namespace Cairn.Drives.Index.Packs;

/// <summary>A cursor that resolves pack locations to their values.</summary>
/// <param name="rows">The underlying cursor, which is disposed with this one.</param>
/// <param name="packs">The packs, which the caller has pinned. Disposing the cursor unpins them.</param>
internal sealed class PackedCursor(IIndexCursor rows, PackStore packs) : IIndexCursor
{
    private byte[]? _value;

    public ReadOnlySpan<byte> Key => rows.Key;

    public ReadOnlySpan<byte> Value
    {
        get
        {
            ReadOnlySpan<byte> row = rows.Value;
            if (_value is null && PackPlace.TryDecode(row, out PackPlace place))
            {
                _value = packs.TryRead(place)
                    ?? throw new DriveIoException(DriveFault.Corrupt, $"Pack {place.Pack} is missing.") { IsOfIndex = true };
            }

            return _value ?? row;
        }
    }

    public bool IsPacked => PackPlace.TryDecode(rows.Value, out _);

    public bool MoveNext() => Show(rows.MoveNext());

    public bool Seek(ReadOnlySpan<byte> key) => Show(rows.Seek(key));

    public void Dispose()
    {
        // A closing index waits for the rows' cursor, and then drops the packs that are not pinned.
        packs.Unpin();
        rows.Dispose();
    }

    // The rows that describe packs are internal, so they are skipped.
    private bool Show(bool isOnRow)
    {
        _value = null;
        while (isOnRow && PackRow.IsKey(rows.Key))
        {
            isOnRow = rows.MoveNext();
        }

        return isOnRow;
    }
}
