using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;

namespace Cairn.Drives.Reading;

/// <summary>Finds the registers that an earlier run left with a pending value.</summary>
/// <remarks>
/// It reads all heads page by page, alongside other work. Only an index that has not tracked them needs that.
/// </remarks>
internal sealed class PendingScan(IDriveIndex index)
{
    private const int PageSize = 4096;

    private byte[] _from = [];

    /// <summary>True once the whole index has been scanned.</summary>
    public bool IsEnd { get; private set; }

    /// <summary>Returns the registers with a pending value in the next page of the index.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public async ValueTask<IReadOnlyList<RegisterKey>> NextAsync()
    {
        List<RegisterKey> found = [];
        await index.ScanAsync(() => Scan(found));
        return found;
    }

    private void Scan(List<RegisterKey> found)
    {
        using IIndexCursor cursor = index.OpenCursor(IndexFamily.Heads, _from, [byte.MaxValue]);
        for (int rows = 0; rows < PageSize; rows++)
        {
            if (!cursor.MoveNext())
            {
                IsEnd = true;
                return;
            }

            if (HasPending(cursor))
            {
                found.Add(RegisterKey.FromEncoded(cursor.Key.ToArray()));
            }

            _from = [.. cursor.Key, 0];
        }
    }

    private static bool HasPending(IIndexCursor cursor)
    {
        try
        {
            return RegisterHead.Decode(cursor.Key, cursor.Value.ToArray()).HasPending;
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            // The next read of the register, or the scrub, finds the damage and has it repaired as a whole.
            return false;
        }
    }
}
