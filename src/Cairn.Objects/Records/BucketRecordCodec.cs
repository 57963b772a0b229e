using Cairn.Objects.Locks;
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
        RecordWriter writer = new(stackalloc byte[256]);
        byte format = record.Lock is not null ? Format
            : record.Owner.Length > 0 ? FormatWithOwner
            : record.Attempt != 0 ? FormatWithAttempt
            : FormatWithoutAttempt;
        writer.Byte(format);
        writer.Byte((byte)record.State);
        writer.UInt64(record.Id.Value);
        writer.Byte((byte)record.Versioning);
        writer.Pairs(record.Tags);
        if (format >= FormatWithAttempt)
        {
            writer.UInt64(record.Attempt);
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
        RecordReader reader = new(record);
        byte format = reader.Format("bucket", Format);
        return new BucketRecord
        {
            State = (BucketState)reader.Byte(),
            Id = new BucketId(reader.UInt64()),
            Versioning = (BucketVersioning)reader.Byte(),
            Tags = reader.Pairs(),
            Attempt = format >= FormatWithAttempt ? reader.UInt64() : 0,
            Owner = format >= FormatWithOwner ? reader.Text() : "",
            Lock = format >= Format ? ReadLock(ref reader) : null,
        };
    }

    private static BucketLock ReadLock(ref RecordReader reader)
    {
        RetentionMode mode = (RetentionMode)reader.Byte();
        DefaultRetention rule = new(mode, reader.Int32(), reader.Int32());
        return mode switch
        {
            0 => new BucketLock(null),
            RetentionMode.Governance or RetentionMode.Compliance => new BucketLock(rule),
            _ => throw RecordFormatException.Malformed("the object lock of a bucket has an unknown mode"),
        };
    }
}
