using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;

namespace Cairn.Drives.Losses;

/// <summary>Brings the copies of heads (<see cref="CopyRow"/>) up to date while a drive opens or is repaired.</summary>
/// <remarks>
/// Purpose: older releases and repairs change heads without their copies, and a copy can be damaged too.
/// Invariants: the row <see cref="RecoveryKeys.Duplicated"/> exists only while every head equals its copy.
/// Concurrency: nothing else writes to the index. Failure: the next opening starts again.
/// See: docs/design/lost-ranges.md.
/// </remarks>
/// <param name="index">The index.</param>
/// <param name="isFullAsync">Returns whether the drive lacks the space for that many bytes.</param>
internal sealed class HeadCopies(IDriveIndex index, Func<long, ValueTask<bool>> isFullAsync)
{
    // A batch ends with the row that reaches this size, and a document has up to a megabyte.
    private const long BatchBytes = 4 << 20;

    private readonly IndexBatch _batch = new();
    private long _bytes;

    /// <summary>Writes the copies that differ. A full drive stays without them until its next opening.</summary>
    /// <param name="opening">Receives the change of the row Duplicated. The caller writes it before any head.</param>
    /// <exception cref="DriveIoException">The device failed, or a block is damaged.</exception>
    public async ValueTask UpdateAsync(IndexBatch opening)
    {
        byte[] key = RecoveryKeys.Duplicated;
        bool wereComplete = await RecoveryKeys.FindAsync(index, key) is not null;
        bool areComplete = true;
        foreach (IndexRange space in CopyRow.Spaces)
        {
            byte[]? from = space.Lower.ToArray();
            while (areComplete && from is not null)
            {
                await index.ScanAsync(() => from = Compare(space with { Lower = from }, wereComplete));
                areComplete = await TryWriteAsync();
            }
        }

        if (wereComplete && !areComplete)
        {
            opening.Delete(IndexFamily.System, key);
        }
        else if (areComplete && !wereComplete)
        {
            opening.Put(IndexFamily.System, key, SystemRow.EncodeMark(key));
        }
    }

    /// <summary>Reads all copies, so that a damaged one is noticed before it is needed.</summary>
    /// <exception cref="DriveIoException">The device failed, or a block is damaged.</exception>
    public static ValueTask ScrubAsync(IDriveIndex index) => index.ScanAsync(() =>
    {
        using IIndexCursor copies = index.OpenCursor(IndexFamily.Journal, CopyRow.All.Lower.Span, CopyRow.All.Upper.Span);
        while (copies.MoveNext())
        {
            // The cursor verifies each block that it reads.
        }
    });

    /// <returns>The key at which to continue, or null at the end of the range.</returns>
    private byte[]? Compare(IndexRange range, bool wereComplete)
    {
        using IIndexCursor heads = index.OpenCursor(IndexFamily.Heads, range.Lower.Span, range.Upper.Span);
        using IIndexCursor copies =
            index.OpenCursor(IndexFamily.Journal, CopyRow.Key(range.Lower.Span), CopyRow.Key(range.Upper.Span));
        bool hasHead = heads.MoveNext();
        bool hasCopy = copies.MoveNext();
        if (range.Lower.Span is [(byte)RegisterSpace.Changes])
        {
            if (hasHead != hasCopy)
            {
                Set(CopyRow.AnySegment, hasHead ? [] : null);
            }

            return null;
        }

        while (hasHead || hasCopy)
        {
            byte[]? copied = hasCopy ? CopyRow.OriginalOf(copies.Key) : null;
            int order = !hasHead ? 1 : copied is null ? -1 : heads.Key.SequenceCompareTo(copied);
            byte[] key = order > 0 ? copied! : heads.Key.ToArray();
            if (_bytes >= BatchBytes)
            {
                return key;
            }

            if (order > 0)
            {
                Set(key, null);
            }
            else if (order < 0 || MustReplace(heads, CopyRow.TryDecode(copies.Key, copies.Value.ToArray()), wereComplete))
            {
                Set(key, heads.Value.ToArray());
            }

            hasHead = order > 0 ? hasHead : heads.MoveNext();
            hasCopy = order < 0 ? hasCopy : copies.MoveNext();
        }

        return null;
    }

    // A corrupt head must not replace a current copy. It does replace one that may be outdated.
    private static bool MustReplace(IIndexCursor head, byte[]? copy, bool isCopyCurrent) =>
        !head.Value.SequenceEqual(copy) && (!isCopyCurrent || RowSeal.IsIntact(IndexFamily.Heads, head.Key, head.Value));

    private void Set(byte[] key, byte[]? row)
    {
        CopyRow.Set(_batch, key, row);
        _bytes += key.Length + (row?.Length ?? 0);
    }

    private async ValueTask<bool> TryWriteAsync()
    {
        if (_batch.IsEmpty)
        {
            return true;
        }

        if (await isFullAsync(_bytes))
        {
            return false;
        }

        try
        {
            await index.WriteAsync(_batch);
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Full)
        {
            // The log can be on another device, and an index that was opened without its tables has a limit of its own.
            return false;
        }

        _batch.Clear();
        _bytes = 0;
        return true;
    }
}
