namespace Cairn.Drives.Index;

/// <summary>The order of the keys of a family.</summary>
internal static class KeyOrder
{
    public static Comparer<byte[]> Comparer { get; } = Comparer<byte[]>.Create(Compare);

    /// <summary>A key above every key of the index.</summary>
    /// <remarks>Keys begin with a register space or a random ID, so no key consists only of 0xff bytes.</remarks>
    public static byte[] End { get; } = [.. Enumerable.Repeat((byte)0xff, 32)];

    public static int Compare(byte[] left, byte[] right) => left.AsSpan().SequenceCompareTo(right);

    public static bool IsBelow(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right) => left.SequenceCompareTo(right) < 0;

    /// <summary>The lowest key above the given one.</summary>
    public static byte[] After(ReadOnlySpan<byte> key) => [.. key, 0];

    /// <summary>Finds the first item of a sorted list whose key is not below the given one, or the list's end.</summary>
    public static int FindFirst<T>(IReadOnlyList<T> items, Func<T, ReadOnlyMemory<byte>> keyOf, ReadOnlySpan<byte> key)
    {
        int first = 0;
        int end = items.Count;
        while (first < end)
        {
            int middle = first + ((end - first) / 2);
            if (IsBelow(keyOf(items[middle]).Span, key))
            {
                first = middle + 1;
            }
            else
            {
                end = middle;
            }
        }

        return first;
    }
}
