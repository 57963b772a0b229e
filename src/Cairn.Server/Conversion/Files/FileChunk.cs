using Cairn.Primitives.Codecs;

namespace Cairn.Server.Conversion.Files;

/// <summary>A range of a file, with the size and the modification time of the whole file.</summary>
internal sealed record FileChunk(long FileSizeBytes, DateTime Modified, ReadOnlyMemory<byte> Content)
{
    public static FileChunk Read(ref ByteReader reader) =>
        new(reader.Number(), new DateTime((long)reader.Number64((ulong)DateTime.MaxValue.Ticks), DateTimeKind.Utc), reader.BytesMemory());

    public void Write(ref ByteWriter writer)
    {
        writer.Number(FileSizeBytes);
        writer.Number(Modified.Ticks);
        writer.Bytes(Content.Span);
    }
}
