using System.Text;

namespace Cairn.Tables.Avro;

/// <summary>Decodes Avro's binary encoding by the writer's schema.</summary>
/// <remarks>
/// A record becomes a dictionary by Iceberg's field ids, because writers do not agree on the names.
/// Failure: InvalidDataException, for any input. Time and memory are bounded by the size of the input.
/// </remarks>
internal sealed class AvroReader(ReadOnlyMemory<byte> input)
{
    private const int MaxDepth = 32;
    private const int MaxValuesPerByte = 16;

    private int _position;
    private long _values;

    public bool IsAtEnd => _position == input.Length;

    public long ReadLong()
    {
        ulong value = 0;
        for (int shift = 0; shift < 70; shift += 7)
        {
            byte next = Take(1).Span[0];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return unchecked((long)(value >> 1) ^ -(long)(value & 1));
            }
        }

        throw new InvalidDataException("A number in the Avro file is too long.");
    }

    public ReadOnlyMemory<byte> Take(long count)
    {
        if (count < 0 || count > input.Length - _position)
        {
            throw new InvalidDataException("The Avro file is truncated.");
        }

        _position += (int)count;
        return input.Slice(_position - (int)count, (int)count);
    }

    public ReadOnlyMemory<byte> ReadBytes() => Take(ReadLong());

    public string ReadString() => Encoding.UTF8.GetString(ReadBytes().Span);

    /// <summary>Reads the blocks of an array or a map.</summary>
    public List<T> ReadItems<T>(Func<T> read)
    {
        List<T> items = [];
        for (long count = ReadLong(); count != 0; count = ReadLong())
        {
            if (count < 0)
            {
                // The size of the block follows, for readers that skip it.
                ReadLong();
            }

            for (; count != 0; count -= Math.Sign(count))
            {
                items.Add(read());
            }
        }

        return items;
    }

    public object? Read(AvroType type, int depth = 0)
    {
        if (depth > MaxDepth || ++_values > (input.Length + 16L) * MaxValuesPerByte)
        {
            throw new InvalidDataException("The Avro file is nested too deeply, or declares more values than it contains.");
        }

        switch (type.Name)
        {
            case "null":
                return null;
            case "boolean":
                return Take(1).Span[0] != 0;
            case "int" or "long" or "enum":
                return ReadLong();
            case "fixed":
                return Take(type.Size).ToArray();
            case "bytes":
                return ReadBytes().ToArray();
            case "string":
                return ReadString();
            case "array":
                return ReadItems(() => Read(type.Parts[0].Type, depth + 1));
            case "map":
                return ReadItems(() => (object?)(ReadString(), Read(type.Parts[0].Type, depth + 1)));
            case "union":
                long branch = ReadLong();
                return branch >= 0 && branch < type.Parts.Count
                    ? Read(type.Parts[(int)branch].Type, depth + 1)
                    : throw new InvalidDataException("A value in the Avro file refers to a union branch that does not exist.");
            default:
                AvroRecord record = new();
                foreach ((int id, AvroType field) in type.Parts)
                {
                    record.Fields[id] = Read(field, depth + 1);
                }

                return record;
        }
    }
}
