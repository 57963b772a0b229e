using System.Numerics;
using Cairn.Drives.Index;
using Cairn.Drives.Os;

namespace Cairn.Drives.Salvage;

/// <summary>Lists the keys of a range of the index, and continues behind blocks that cannot be read.</summary>
/// <remarks>
/// Purpose: a cursor stops at a damaged block, and does not say where the block ends. The scan treats keys as numbers.
/// It doubles its distance from the last key until a seek succeeds, and then finds the first such key by bisection.
/// Concurrency: one caller, whose thread waits for the device.
/// </remarks>
internal sealed class TolerantScan(IDriveIndex index, IndexRange range, Action<DriveIoException> onGap)
{
    /// <summary>The search distinguishes keys that are up to this much longer than the last readable key.</summary>
    private const int ExtraBytes = 64;

    public IEnumerable<byte[]> ListKeys()
    {
        for (byte[]? start = range.Lower.ToArray(); start is not null; start = FindReadable(start))
        {
            using IIndexCursor cursor = index.OpenCursor(range.Family, start, range.Upper.Span);
            while (TryMove(cursor) is { } hasRow)
            {
                if (!hasRow)
                {
                    yield break;
                }

                start = cursor.Key.ToArray();
                yield return start;
            }
        }
    }

    /// <returns>Whether there is another row, or null if the cursor has failed.</returns>
    private bool? TryMove(IIndexCursor cursor)
    {
        try
        {
            return cursor.MoveNext();
        }
        catch (DriveIoException failure)
        {
            onGap(failure);
            return null;
        }
    }

    private byte[]? FindReadable(byte[] after)
    {
        int length = after.Length + ExtraBytes;
        BigInteger end = ToNumber(range.Upper.Span, length);
        BigInteger bad = ToNumber(after, length);
        BigInteger good = bad + 1;
        for (BigInteger step = 1; good < end && !CanSeek(good); step *= 2)
        {
            bad = good;
            good = BigInteger.Min(good + step, end);
        }

        while (good - bad > 1)
        {
            BigInteger middle = (bad + good) / 2;
            if (CanSeek(middle))
            {
                good = middle;
            }
            else
            {
                bad = middle;
            }
        }

        return good < end ? ToKey(good, length) : null;

        bool CanSeek(BigInteger number)
        {
            using IIndexCursor cursor = index.OpenCursor(range.Family, ToKey(number, length), range.Upper.Span);
            return TryMove(cursor) is not null;
        }
    }

    private static BigInteger ToNumber(ReadOnlySpan<byte> key, int length) =>
        new BigInteger(key, isUnsigned: true, isBigEndian: true) << (8 * (length - key.Length));

    // Trailing zeros are dropped, because the key without them sorts first and would be skipped.
    private static byte[] ToKey(BigInteger number, int length)
    {
        byte[] digits = number.ToByteArray(isUnsigned: true, isBigEndian: true);
        return [.. new byte[length - digits.Length], .. digits.AsSpan().TrimEnd((byte)0)];
    }
}
