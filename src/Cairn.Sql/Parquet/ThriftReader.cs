namespace Cairn.Sql.Parquet;

/// <summary>Decodes Thrift's compact protocol, in which Parquet describes its files.</summary>
/// <remarks>Failure: InvalidDataException, for any input. Every value takes at least a byte, which bounds time and memory.</remarks>
internal sealed class ThriftReader(byte[] input)
{
    private const int MaxDepth = 16;

    private int _position;

    public ThriftStruct ReadStruct(int depth = 0)
    {
        ThriftStruct read = new() { StartOffset = _position };
        for (int id = 0, head; (head = Take(1)[0]) != 0;)
        {
            id = head >> 4 == 0 ? (int)ReadSigned() : id + (head >> 4);
            // A boolean field has its value in its type.
            read.Fields[id] = (head & 15) is 1 or 2 ? (head & 15) == 1 : Read(head & 15, depth + 1);
        }

        read.StopOffset = _position - 1;
        return read;
    }

    private object Read(int type, int depth)
    {
        switch (depth > MaxDepth ? 0 : type)
        {
            case 1 or 2 or 3:
                return (long)Take(1)[0];
            case 4 or 5 or 6:
                return ReadSigned();
            case 7:
                return Take(sizeof(double)).ToArray();
            case 8:
                return Take(ReadUnsigned()).ToArray();
            case 9 or 10:
                int head = Take(1)[0];
                List<object> items = [];
                for (ulong count = head >> 4 == 15 ? ReadUnsigned() : (ulong)(head >> 4); count > 0; count--)
                {
                    items.Add(Read(head & 15, depth + 1));
                }

                return items;
            case 12:
                return ReadStruct(depth);
            default:
                throw new InvalidDataException("Its footer contains an unknown type or is nested too deeply.");
        }
    }

    private long ReadSigned()
    {
        ulong value = ReadUnsigned();
        return (long)(value >> 1) ^ -(long)(value & 1);
    }

    private ulong ReadUnsigned()
    {
        ulong value = 0;
        for (int shift = 0; ; shift += 7)
        {
            byte next = Take(1)[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }
    }

    private ReadOnlySpan<byte> Take(ulong count)
    {
        _position += count <= (ulong)(input.Length - _position) ? (int)count : throw new InvalidDataException("Its footer is truncated.");
        return input.AsSpan(_position - (int)count, (int)count);
    }
}
