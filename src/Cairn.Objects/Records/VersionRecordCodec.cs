using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Primitives;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>Version records to bytes and back; docs/formats/records.md shows the layout.</summary>
/// <remarks>
/// Invariants: the head comes first, so that a listing reads nothing behind it, and the part table last, so that
/// opening an object of ten thousand parts need not build it. A record without fields is written in format 1, which every
/// release reads.
/// </remarks>
internal static class VersionRecordCodec
{
    public const byte Format = 2;

    private const byte FormatWithoutFields = 1;
    private const string RecordName = "version";
    private const byte DeleteMarkerFlag = 1;
    private const byte MultipartFlag = 2;

    private static readonly byte[] DeleteMarkerBytes = EncodeDeleteMarker(RecordFields.None);

    public static byte[] Encode(VersionRecord record)
    {
        if (record.IsDeleteMarker)
        {
            return record.Fields.IsEmpty ? DeleteMarkerBytes : EncodeDeleteMarker(record.Fields);
        }

        bool isMultipart = record.ETag.PartCount > 0;
        Check.Invariant(record.Parts.Count == record.ETag.PartCount);
        Check.Invariant(!isMultipart || (record.Parts.Count == record.Pieces.Count && record.Upload is not null));
        ByteWriter writer = new(stackalloc byte[512], canGrow: true);
        WriteStart(ref writer, isMultipart ? MultipartFlag : (byte)0, record.Fields);
        writer.Number(record.Size);
        StorageClassCodec.Write(ref writer, record.StorageClass);
        writer.BigEndian128(record.ETag.Md5);
        if (isMultipart)
        {
            writer.Number(record.ETag.PartCount);
        }

        ChecksumCodec.Write(ref writer, record.Checksum);
        WriteTail(ref writer, record, isMultipart);
        return writer.Detach();
    }

    /// <summary>Encodes a record for a comparison that ignores erasure codes. The result must not be stored.</summary>
    public static byte[] EncodeWithoutCodes(VersionRecord record) =>
        Encode(record with { Pieces = [.. record.Pieces.Select(piece => piece with { Code = default })] });

    /// <summary>Told by the second byte in every format, so that writers may ask without decoding.</summary>
    public static bool IsDeleteMarker(ReadOnlySpan<byte> record) =>
        record.Length > 1 && (record[1] & DeleteMarkerFlag) != 0;

    /// <summary>Whether the last change of the record only re-encoded its data.</summary>
    public static bool IsRecoded(ReadOnlySpan<byte> record) => FindWritten(record) is not null;

    /// <summary>
    /// Returns the ballot under which a version got its present properties. Re-encoding preserves it.
    /// </summary>
    public static Ballot GetWritten(RegisterValue version) => FindWritten(version.Body.Span) ?? version.Ballot;

    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static VersionHead DecodeHead(ReadOnlySpan<byte> record)
    {
        ByteReader reader = RecordFormat.Reader(record);
        VersionHead head = ReadHead(ref reader, out ReadOnlySpan<byte> fields);
        if (fields.IsEmpty)
        {
            return head;
        }

        RecordFields.Check(fields);
        return head with
        {
            Origin = RecordFields.FindOrigin(fields),
            Owner = RecordFields.FindOwner(fields),
            ClassLabel = RecordFields.FindClassLabel(fields),
        };
    }

    /// <summary>Decodes the head for a listing. A record that cannot be parsed counts as an empty object.</summary>
    public static VersionHead DecodeListedHead(ReadOnlySpan<byte> record)
    {
        try
        {
            return DecodeHead(record);
        }
        catch (RecordFormatException)
        {
            return new VersionHead(false, 0, "STANDARD", default, null);
        }
    }

    public static bool CanParse(RegisterValue value) =>
        RecordFormat.TryDecode(value, static stored => Decode(stored, withParts: true)) is not null;

    /// <summary>Reads the fields alone; most versions have none.</summary>
    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static RecordFields DecodeFields(ReadOnlySpan<byte> record)
    {
        ByteReader reader = RecordFormat.Reader(record);
        ReadHead(ref reader, out ReadOnlySpan<byte> fields);
        return RecordFields.Read(fields);
    }

    /// <param name="value">A value of a register of an object.</param>
    /// <param name="withParts">Also the part table.</param>
    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static VersionRecord Decode(RegisterValue value, bool withParts) => Decode(value.Body.Span, value.Data, withParts);

    /// <summary>The same from a record's bytes; without the ids of its data where these are null.</summary>
    public static VersionRecord Decode(ReadOnlySpan<byte> record, IReadOnlyList<DataId>? data, bool withParts)
    {
        ByteReader reader = RecordFormat.Reader(record);
        VersionHead head = ReadHead(ref reader, out ReadOnlySpan<byte> encoded);
        RecordFields fields = RecordFields.Read(encoded);
        if (head.IsDeleteMarker)
        {
            return fields.IsEmpty ? VersionRecord.DeleteMarker : VersionRecord.DeleteMarker with { Fields = fields };
        }

        DataPiece[] pieces = PieceCodec.ReadAll(ref reader, data);
        IReadOnlyList<KeyValuePair<string, string>> metadata = reader.Pairs();
        IReadOnlyList<KeyValuePair<string, string>> tags = reader.Pairs();
        int partCount = head.ETag.PartCount;
        Ballot? upload = partCount > 0 ? reader.Ballot() : null;
        return new VersionRecord
        {
            Size = head.Size,
            StorageClass = head.StorageClass,
            ETag = head.ETag,
            Checksum = head.Checksum,
            Pieces = pieces,
            Metadata = metadata,
            Tags = tags,
            Fields = fields,
            Upload = upload,
            Parts = withParts && partCount > 0 ? ReadParts(ref reader, partCount) : [],
        };
    }

    /// <summary>Reads how the version's data is cut; ids are left out. Nothing else need be understood to heal and move it.</summary>
    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static IReadOnlyList<DataPiece> DecodePieces(ReadOnlySpan<byte> record)
    {
        ByteReader reader = RecordFormat.Reader(record);
        return ReadHead(ref reader, out _).IsDeleteMarker ? [] : PieceCodec.ReadAll(ref reader, data: null);
    }

    /// <summary>Reads the stored headers and the tags of a version that is no delete marker.</summary>
    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static (IReadOnlyList<KeyValuePair<string, string>> Metadata, IReadOnlyList<KeyValuePair<string, string>> Tags)
        DecodeMetadata(ReadOnlySpan<byte> record)
    {
        ByteReader reader = RecordFormat.Reader(record);
        ReadHead(ref reader, out _);
        PieceCodec.ReadAll(ref reader, data: null);
        return (reader.Pairs(), reader.Pairs());
    }

    private static Ballot? FindWritten(ReadOnlySpan<byte> record)
    {
        if (record is not [Format, _, .. var rest])
        {
            return null;
        }

        ByteReader reader = RecordFormat.Reader(rest);
        return RecordFields.FindWritten(reader.Bytes());
    }

    private static byte[] EncodeDeleteMarker(RecordFields fields)
    {
        ByteWriter writer = new(stackalloc byte[64], canGrow: true);
        WriteStart(ref writer, DeleteMarkerFlag, fields);
        return writer.Detach();
    }

    private static void WriteStart(ref ByteWriter writer, byte flags, RecordFields fields)
    {
        writer.Byte(fields.IsEmpty ? FormatWithoutFields : Format);
        writer.Byte(flags);
        if (!fields.IsEmpty)
        {
            writer.Bytes(fields.Encoded);
        }
    }

    private static void WriteTail(ref ByteWriter writer, VersionRecord record, bool isMultipart)
    {
        PieceCodec.WriteAll(ref writer, record.Pieces);
        writer.Pairs(record.Metadata);
        writer.Pairs(record.Tags);
        if (!isMultipart)
        {
            return;
        }

        writer.Ballot(record.Upload!.Value);
        int previous = 0;
        for (int i = 0; i < record.Parts.Count; i++)
        {
            PartEntry part = record.Parts[i];
            Check.Invariant(part.Number > previous);
            writer.Number(part.Number - previous);
            previous = part.Number;
            writer.BigEndian128(part.ETag.Md5);
            writer.Number(part.UploadedMs);
            ChecksumCodec.Write(ref writer, part.Checksum);
        }
    }

    private static VersionHead ReadHead(ref ByteReader reader, out ReadOnlySpan<byte> fields)
    {
        byte format = reader.Format(RecordName, Format);
        byte flags = reader.Byte();
        fields = format == FormatWithoutFields ? default : reader.Bytes();
        if ((flags & DeleteMarkerFlag) != 0)
        {
            return new VersionHead(true, 0, "STANDARD", default, null);
        }

        long size = reader.Number();
        string storageClass = StorageClassCodec.Read(ref reader);
        UInt128 md5 = reader.BigEndian128();
        int partCount = (flags & MultipartFlag) != 0 ? reader.Count() : 0;
        ETag etag = new(md5, partCount);
        return new VersionHead(false, size, storageClass, etag, ChecksumCodec.Read(ref reader));
    }

    private static PartEntry[] ReadParts(ref ByteReader reader, int count)
    {
        PartEntry[] parts = new PartEntry[count];
        int number = 0;
        for (int i = 0; i < parts.Length; i++)
        {
            int step = reader.Number32();
            number = step <= int.MaxValue - number ? number + step : throw RecordFormatException.Malformed("a part number overflows");
            ETag etag = new(reader.BigEndian128(), 0);
            long uploadedMs = reader.Number();
            parts[i] = new PartEntry(number, etag, ChecksumCodec.Read(ref reader), uploadedMs);
        }

        return parts;
    }
}
