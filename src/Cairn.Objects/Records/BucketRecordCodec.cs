using System.Buffers.Binary;
using Cairn.Objects.Locks;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Records;

/// <summary>Bucket records to bytes and back; docs/formats/records.md shows the layout.</summary>
internal static class BucketRecordCodec
{
    public const byte Format = 4;

    private const byte FormatWithOwner = 3;
    private const byte FormatWithAttempt = 2;
    private const byte FormatWithoutAttempt = 1;

    public static byte[] Encode(BucketRecord record)
    {
        ByteWriter writer = new(stackalloc byte[256], canGrow: true);
        byte format = record.Lock is not null ? Format
            : record.Owner.Length > 0 ? FormatWithOwner
            : record.Attempt != 0 ? FormatWithAttempt
            : FormatWithoutAttempt;
        writer.Byte(format);
        writer.Byte((byte)record.State);
        writer.BigEndian64(record.Id.Value);
        writer.Byte((byte)record.Versioning);
        writer.Pairs(record.Tags);
        if (format >= FormatWithAttempt)
        {
            writer.BigEndian64(record.Attempt);
        }

        if (format >= FormatWithOwner)
        {
            writer.Text(record.Owner);
        }

        if (record.Lock is { } bucketLock)
        {
            writer.Byte((byte)(bucketLock.Default?.Mode ?? 0));
            writer.Number(bucketLock.Default?.Days ?? 0);
            writer.Number(bucketLock.Default?.Years ?? 0);
        }

        return writer.Detach();
    }

    /// <exception cref="RecordFormatException">Written by a newer release, or malformed.</exception>
    public static BucketRecord Decode(ReadOnlySpan<byte> record)
    {
        ByteReader reader = RecordFormat.Reader(record);
        byte format = reader.Format("bucket", Format);
        return new BucketRecord
        {
            State = (BucketState)reader.Byte(),
            Id = new BucketId(reader.BigEndian64()),
            Versioning = (BucketVersioning)reader.Byte(),
            Tags = reader.Pairs(),
            Attempt = format >= FormatWithAttempt ? reader.BigEndian64() : 0,
            Owner = format >= FormatWithOwner ? reader.Text() : "",
            Lock = format >= Format ? ReadLock(ref reader) : null,
        };
    }

    /// <summary>Reads the ID from the header, which all formats share. Returns null if that is malformed.</summary>
    public static BucketId? FindId(ReadOnlySpan<byte> record) =>
        record is [> 0, var state, .. var rest]
        && Enum.IsDefined((BucketState)state)
        && BinaryPrimitives.TryReadUInt64BigEndian(rest, out ulong id)
        && id != 0
            ? new BucketId(id)
            : null;

    private static BucketLock ReadLock(ref ByteReader reader)
    {
        RetentionMode mode = (RetentionMode)reader.Byte();
        DefaultRetention rule = new(mode, reader.Number32(), reader.Number32());
        return mode switch
        {
            0 => new BucketLock(null),
            RetentionMode.Governance or RetentionMode.Compliance => new BucketLock(rule),
            _ => throw RecordFormatException.Malformed("the object lock of a bucket has an unknown mode"),
        };
    }
}
