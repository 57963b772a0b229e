using System.Buffers.Binary;

namespace Cairn.FunctionalTests.Damage;

/// <summary>Reads an undamaged pack as docs/formats/drive.md describes it.</summary>
internal static class PackEntries
{
    private const int HeaderBytes = 10;

    public static List<Range> Find(byte[] pack)
    {
        List<Range> entries = [];
        int start = 0;
        while (start < pack.Length)
        {
            int valueBytes = BinaryPrimitives.ReadInt32LittleEndian(pack.AsSpan(start + sizeof(ushort)));
            int end = start + HeaderBytes + BinaryPrimitives.ReadUInt16LittleEndian(pack.AsSpan(start)) + valueBytes;
            entries.Add(start..end);
            start = end;
        }

        return entries;
    }

    public static byte[] GetKey(byte[] entry) => entry[HeaderBytes..(HeaderBytes + BinaryPrimitives.ReadUInt16LittleEndian(entry))];
}
