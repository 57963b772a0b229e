using Cairn.Primitives.Codecs;

namespace Cairn.Objects;

/// <summary>The parts that all stored records share.</summary>
internal static class RecordFormat
{
    /// <summary>Creates a reader that throws <see cref="RecordFormatException"/> if the record is malformed.</summary>
    public static ByteReader Reader(ReadOnlySpan<byte> record) => new(record, RecordFormatException.Malformed);

    /// <summary>Decodes a record. Returns null if it is malformed, or if a newer release wrote it.</summary>
    public static TRecord? TryDecode<TStored, TRecord>(TStored stored, Func<TStored, TRecord> decode)
        where TRecord : class
    {
        try
        {
            return decode(stored);
        }
        catch (RecordFormatException)
        {
            return null;
        }
    }

    /// <summary>Reads the format version of a record, and rejects a version that is newer than this release knows.</summary>
    public static byte Format(this ref ByteReader reader, string recordName, int known)
    {
        byte found = reader.Byte();
        if (found > known)
        {
            throw RecordFormatException.Newer(recordName, found, known);
        }

        if (found == 0)
        {
            throw RecordFormatException.Malformed("format 0 does not exist");
        }

        return found;
    }

    /// <summary>Reads a list of names and values, such as metadata or tags.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Pairs(this ref ByteReader reader)
    {
        int count = reader.Count();
        if (count == 0)
        {
            return [];
        }

        KeyValuePair<string, string>[] pairs = new KeyValuePair<string, string>[count];
        for (int i = 0; i < pairs.Length; i++)
        {
            pairs[i] = new KeyValuePair<string, string>(reader.Text(), reader.Text());
        }

        return pairs;
    }

    public static void Pairs(this ref ByteWriter writer, IReadOnlyList<KeyValuePair<string, string>> pairs)
    {
        writer.Number(pairs.Count);
        for (int i = 0; i < pairs.Count; i++)
        {
            writer.Text(pairs[i].Key);
            writer.Text(pairs[i].Value);
        }
    }
}
