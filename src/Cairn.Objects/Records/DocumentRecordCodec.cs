using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>Documents to bytes and back; docs/formats/records.md shows the layout.</summary>
internal static class DocumentRecordCodec
{
    private const byte Format = 1;

    public static byte[] Encode(DocumentRecord record)
    {
        ByteWriter writer = new(stackalloc byte[512], canGrow: true);
        writer.Byte(Format);
        writer.Ballot(record.Version.Birth);
        writer.Bytes(record.Content.Span);
        return writer.Detach();
    }

    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static DocumentRecord Decode(ReadOnlySpan<byte> record)
    {
        ByteReader reader = RecordFormat.Reader(record);
        reader.Format("document", Format);
        return new DocumentRecord(new VersionId(reader.Ballot()), reader.Bytes().ToArray());
    }
}
