using System.Buffers;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;

namespace Cairn.Tables.Avro;

/// <summary>Avro's container format. Libraries for .NET drop the attributes that Iceberg needs in the schema.</summary>
internal static class AvroFile
{
    private const int MarkerBytes = 16;
    private const int MaxContentBytes = 128 << 20;

    private static ReadOnlySpan<byte> Magic => "Obj\u0001"u8;

    public static byte[] Write(string schema, Dictionary<string, string> properties, int count, AvroWriter records)
    {
        Dictionary<string, string> header = new(properties) { ["avro.schema"] = schema, ["avro.codec"] = "deflate" };
        ReadOnlySpan<byte> marker = SHA256.HashData(records.Written).AsSpan(0, MarkerBytes);
        AvroWriter file = new();
        file.Raw(Magic).Items(header, pair => file.String(pair.Key).String(pair.Value)).Raw(marker);
        if (count > 0)
        {
            using MemoryStream block = new();
            using (DeflateStream deflate = new(block, CompressionLevel.Fastest, leaveOpen: true))
            {
                deflate.Write(records.Written);
            }

            file.Long(count).Bytes(block.ToArray()).Raw(marker);
        }

        return file.Written.ToArray();
    }

    /// <exception cref="InvalidDataException">The file is damaged, or has a codec other than null and deflate.</exception>
    public static List<AvroRecord> Read(ReadOnlyMemory<byte> content, Dictionary<string, int> usualIds)
    {
        AvroReader file = new(content);
        if (!file.Take(Magic.Length).Span.SequenceEqual(Magic))
        {
            throw new InvalidDataException("The file is not an Avro file.");
        }

        List<(string Key, ReadOnlyMemory<byte> Value)> header = file.ReadItems(() => (file.ReadString(), file.ReadBytes()));
        AvroType schema = AvroType.Parse(header.Find(pair => pair.Key == "avro.schema").Value, usualIds);
        string codec = Encoding.UTF8.GetString(header.Find(pair => pair.Key == "avro.codec").Value.Span);
        if (codec is not ("" or "null" or "deflate"))
        {
            throw new InvalidDataException($"The Avro codec {codec} is not supported. Set write.avro.compression-codec to gzip.");
        }

        ReadOnlyMemory<byte> marker = file.Take(MarkerBytes);
        List<AvroRecord> records = [];
        for (int room = MaxContentBytes; !file.IsAtEnd;)
        {
            long count = file.ReadLong();
            ReadOnlyMemory<byte> bytes = codec == "deflate" ? Inflate(file.ReadBytes(), room) : file.ReadBytes();
            room -= bytes.Length;
            AvroReader block = new(bytes);
            for (; count > 0; count--)
            {
                records.Add(block.Read(schema) as AvroRecord ?? throw new InvalidDataException("The Avro file contains no records."));
            }

            if (!block.IsAtEnd || !file.Take(MarkerBytes).Span.SequenceEqual(marker.Span))
            {
                throw new InvalidDataException("A block of the Avro file is damaged.");
            }
        }

        return records;
    }

    private static byte[] Inflate(ReadOnlyMemory<byte> block, int room)
    {
        using DeflateStream inflate = new(new MemoryStream(block.ToArray()), CompressionMode.Decompress);
        ArrayBufferWriter<byte> content = new();
        for (int read; (read = inflate.Read(content.GetSpan(4096))) > 0;)
        {
            content.Advance(read);
            if (content.WrittenCount > room)
            {
                throw new InvalidDataException($"The Avro file contains more than {MaxContentBytes >> 20} MiB.");
            }
        }

        return content.WrittenSpan.ToArray();
    }
}
