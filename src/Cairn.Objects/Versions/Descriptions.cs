using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Versions;

/// <summary>Turns stored versions into what callers see.</summary>
internal static class Descriptions
{
    /// <summary>A row of a listing: decodes no more than the head, unless the metadata is wanted too.</summary>
    public static ObjectDescription OfRow(
        string key, RegisterValue value, in VersionHead head, bool isVersioned, bool withMetadata)
    {
        try
        {
            return DecodeRow(key, value, head, isVersioned, withMetadata);
        }
        catch (RecordFormatException)
        {
            return OfUnparsable(key, value, isVersioned);
        }
    }

    /// <summary>Describes a version whose record cannot be parsed, so that a listing does not omit it.</summary>
    public static ObjectDescription OfUnparsable(string key, RegisterValue value, bool isVersioned) => DecodeRow(
        key,
        value with { Body = default },
        VersionRecordCodec.DecodeListedHead(value.Body.Span),
        isVersioned,
        withMetadata: false);

    private static ObjectDescription DecodeRow(
        string key, RegisterValue value, in VersionHead head, bool isVersioned, bool withMetadata)
    {
        ObjectDescription row = new()
        {
            Key = key,
            Version = value.Slot,
            Origin = head.Origin,
            Owner = head.Owner,
            IsVersioned = isVersioned,
            IsDeleteMarker = head.IsDeleteMarker,
            LastModified = RecordDates.GetCreated(value),
            Birth = value.Birth,
            Written = RecordDates.GetChanged(value),
            WrittenUnder = VersionRecordCodec.GetWritten(value),
            WrittenBeforeRewrite = RecordDates.FindClientChanged(value),
            WrittenAfterBirth = RecordDates.FindLateWrite(value),
            Size = head.Size,
            ETag = head.IsDeleteMarker ? "" : head.ETag.ToString(),
            StorageClass = head.ShownClass,
            Checksum = head.Checksum,
            PartCount = head.ETag.PartCount,
        };
        if (!withMetadata || head.IsDeleteMarker)
        {
            return row;
        }

        (IReadOnlyList<KeyValuePair<string, string>> metadata, IReadOnlyList<KeyValuePair<string, string>> tags) =
            VersionRecordCodec.DecodeMetadata(value.Body.Span);
        return row with { Metadata = metadata, Tags = tags };
    }

    public static ObjectDescription Of(string key, RegisterValue value, VersionRecord record, bool isVersioned) => new()
    {
        Key = key,
        Version = value.Slot,
        Origin = record.Fields.Origin,
        IsVersioned = isVersioned,
        IsDeleteMarker = record.IsDeleteMarker,
        LastModified = RecordDates.GetCreated(value),
        Birth = value.Birth,
        Written = RecordDates.GetChanged(value),
        WrittenUnder = VersionRecordCodec.GetWritten(value),
        WrittenBeforeRewrite = RecordDates.FindClientChanged(record),
        WrittenAfterBirth = RecordDates.FindLateWrite(value),
        HasCopiedMark = record.Fields.HasCopiedMark,
        Size = record.Size,
        ETag = record.IsDeleteMarker ? "" : record.ETag.ToString(),
        StorageClass = record.ShownClass,
        Metadata = record.Metadata,
        Tags = record.Tags,
        Acl = record.Fields.Acl,
        Owner = record.Fields.Owner,
        Retention = record.Fields.Retention,
        LegalHold = record.Fields.LegalHold,
        Checksum = record.Checksum,
        PartCount = record.ETag.PartCount,
    };

    /// <summary>The same, with the way to encrypted data.</summary>
    public static ObjectDescription Of(string key, FoundVersion found, bool isVersioned)
    {
        ObjectDescription description = Of(key, found.Value, found.Record, isVersioned);
        return found.Encryption is null ? description : description with { Encryption = found.Encryption };
    }

    public static PutReceipt Receipt(RegisterValue value, VersionRecord record, bool isVersioned) => new(
        value.Slot, isVersioned, record.ETag.ToString(), RecordDates.GetCreated(value), record.Size, record.Checksum)
    {
        Origin = record.Fields.Origin,
        Encryption = record.Fields.Encryption is { } key ? ObjectEncryption.Describe(key) : null,
        Tags = record.Tags,
    };

    /// <summary>The bucket is or was versioned, so that version ids mean something to its clients.</summary>
    public static bool ShowsVersions(this BucketDescription bucket) => bucket.Versioning != BucketVersioning.Off;

    /// <summary>The slot of a new version: one of its own, or the null version's, which it then replaces.</summary>
    public static VersionId? NewSlot(this BucketDescription bucket) =>
        bucket.Versioning == BucketVersioning.Enabled ? null : VersionId.Null;
}
