using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>Part records to bytes and back; docs/formats/records.md shows the layout.</summary>
internal static class PartRecordCodec
{
    public const byte Format = 2;

    private const byte FormatWithoutSealedId = 1;

    public static byte[] Encode(PartRecord record)
    {
        ByteWriter writer = new(stackalloc byte[128], canGrow: true);
        writer.Byte(record.SealedId is null ? FormatWithoutSealedId : Format);
        writer.BigEndian128(record.ETag.Md5);
        PieceCodec.Write(ref writer, record.Piece);
        ChecksumCodec.Write(ref writer, record.Checksum);
        if (record.SealedId is { } id)
        {
            writer.BigEndian64(id.Clock);
            writer.BigEndian64(id.Random);
        }

        return writer.Detach();
    }

    /// <summary>Reads how the part's data is cut; the id is left out.</summary>
    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static DataPiece DecodePiece(ReadOnlySpan<byte> record) => Decode(record, default).Piece;

    /// <param name="value">A value of a register of a part.</param>
    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static PartRecord Decode(RegisterValue value)
    {
        if (value.Data.Count != 1)
        {
            throw RecordFormatException.Malformed($"a part must have one piece of data, but its entry lists {value.Data.Count}");
        }

        return Decode(value.Body.Span, value.Data[0]);
    }

    private static PartRecord Decode(ReadOnlySpan<byte> record, DataId id)
    {
        ByteReader reader = RecordFormat.Reader(record);
        byte format = reader.Format("part", Format);
        ETag etag = new(reader.BigEndian128(), 0);
        return new PartRecord(etag, PieceCodec.Read(ref reader, id), ChecksumCodec.Read(ref reader))
        {
            SealedId = format == FormatWithoutSealedId ? null : new DataId(reader.BigEndian64(), reader.BigEndian64()),
        };
    }
}
