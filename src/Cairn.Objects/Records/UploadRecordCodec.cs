using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>Upload records to bytes and back; docs/formats/records.md shows the layout.</summary>
/// <remarks>As with versions, a record without fields is written in format 1.</remarks>
internal static class UploadRecordCodec
{
    public const byte Format = 2;

    private const byte FormatWithoutFields = 1;

    /// <summary>Without the ids of the attempt's data, which are in the register's entry.</summary>
    public static byte[] Encode(UploadRecord record)
    {
        ByteWriter writer = new(stackalloc byte[512], canGrow: true);
        writer.Byte(record.Fields.IsEmpty ? FormatWithoutFields : Format);
        writer.Byte((byte)record.State);
        if (!record.Fields.IsEmpty)
        {
            writer.Bytes(record.Fields.Encoded);
        }

        StorageClassCodec.Write(ref writer, record.StorageClass);
        writer.Byte((byte)(record.Checksum ?? 0));
        writer.Byte((byte)(record.ChecksumType ?? 0));
        writer.Pairs(record.Metadata);
        writer.Pairs(record.Tags);
        if (record.State != UploadState.Open)
        {
            writer.Ballot(record.Attempt);
            writer.Byte(record.IsVersioned ? (byte)1 : (byte)0);
            PieceCodec.WriteAll(ref writer, record.Pieces);
        }

        return writer.Detach();
    }

    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static UploadRecord Decode(RegisterValue value) => Decode(value.Body.Span, value.Data);

    /// <summary>Reads how the attempt's data is cut; ids are left out.</summary>
    public static IReadOnlyList<DataPiece> DecodePieces(ReadOnlySpan<byte> record) => Decode(record, data: null).Pieces;

    private static UploadRecord Decode(ReadOnlySpan<byte> record, IReadOnlyList<DataId>? data)
    {
        ByteReader reader = RecordFormat.Reader(record);
        byte format = reader.Format("upload", Format);
        UploadState state = (UploadState)reader.Byte();
        ReadOnlySpan<byte> fields = format == FormatWithoutFields ? default : reader.Bytes();
        UploadRecord open = new()
        {
            State = state,
            Fields = data is null ? RecordFields.None : RecordFields.Read(fields),
            StorageClass = StorageClassCodec.Read(ref reader),
            Checksum = (ChecksumAlgorithm)reader.Byte() is var algorithm && algorithm != 0 ? algorithm : null,
            ChecksumType = (ChecksumType)reader.Byte() is var type && type != 0 ? type : null,
            Metadata = reader.Pairs(),
            Tags = reader.Pairs(),
        };
        return open.State == UploadState.Open
            ? open
            : open with
            {
                Attempt = reader.Ballot(),
                IsVersioned = reader.Byte() != 0,
                Pieces = PieceCodec.ReadAll(ref reader, data),
            };
    }
}
