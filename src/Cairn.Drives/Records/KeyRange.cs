using Cairn.Drives.Index;

namespace Cairn.Drives.Records;

/// <summary>Arithmetic on keys in byte order.</summary>
internal static class KeyRange
{
    /// <summary>The lowest key that does not start with the prefix but is above all that do.</summary>
    public static byte[] Successor(ReadOnlySpan<byte> prefix)
    {
        int length = prefix.Length;
        while (length > 0 && prefix[length - 1] == 0xff)
        {
            length--;
        }

        if (length == 0)
        {
            return KeyOrder.End;
        }

        byte[] successor = prefix[..length].ToArray();
        successor[^1]++;
        return successor;
    }
}
