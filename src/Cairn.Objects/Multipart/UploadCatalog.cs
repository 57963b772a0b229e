using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Multipart;

/// <summary>The records of unfinished uploads and of their parts, one register each.</summary>
/// <remarks>
/// An upload id is the ballot of the upload's start: unique, sorted by start, and a lower bound for the birth of the
/// version that the upload becomes. Uploads and parts lie in the partition of their key.
/// </remarks>
internal sealed class UploadCatalog(
    RegisterQuorum registers,
    HybridClock clock,
    OriginWriter origins,
    BucketWrites buckets,
    ObjectKeys keys,
    VersionRequirement requirement,
    LossJournal losses)
{
    private readonly UploadRegisters _states = new(registers);

    public static UploadDescription Describe(string key, string uploadId, RegisterValue value, UploadRecord record) =>
        new(key, uploadId, RecordDates.GetCreated(value), record.ShownClass, record.Checksum, record.ChecksumType)
        {
            Owner = record.Fields.Owner,
            Initiator = record.Fields.Initiator,
            IsMigration = VersionOrigin.HasMigrationMark(record.Metadata),
        };

    public async ValueTask<ObjectResult<UploadDescription>> CreateAsync(
        PutRequest request,
        ChecksumAlgorithm? checksum,
        ChecksumType? checksumType,
        CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(request.Bucket, cancellationToken);
        if (!bucket.IsOk)
        {
            return bucket.Error;
        }

        if (!request.IsAllowedIn(bucket.Value))
        {
            return ObjectError.NoObjectLock;
        }

        if (await requirement.AdmitFieldsAsync(request, cancellationToken) is not { } admitted)
        {
            return ObjectError.NodesOutdated;
        }

        request = admitted;
        ObjectError refused = request.Origin is null ? ObjectError.None
            : await origins.CheckUploadAsync(bucket.Value, request, cancellationToken);
        if (refused != ObjectError.None)
        {
            return refused;
        }

        RecordFields fields = request.ToFields().WithInitiator(request.Initiator);
        ObjectEncryption? encryption = null;
        if (request.Encryption is not null)
        {
            ObjectResult<ObjectEncryption> made = await keys.CreateAsync(
                RegisterNames.OfObject(bucket.Value.Id, request.Key), request.Encryption, cancellationToken);
            if (!made.IsOk)
            {
                return made.Error;
            }

            encryption = made.Value;
            fields = fields.WithEncryption(encryption.Sealed);
        }

        UploadRecord record = new()
        {
            StorageClass = request.DataClass,
            Checksum = checksum,
            ChecksumType = checksumType,
            Metadata = request.Metadata,
            Tags = request.Tags,
            Fields = fields,
        };
        string uploadId = clock.Next().ToString();
        ObjectResult<RegisterValue> written = await registers.WriteAsync(
            RegisterNames.OfUpload(bucket.Value.Id, request.Key, uploadId),
            new RegisterDraft { Slot = VersionId.Null, Body = UploadRecordCodec.Encode(record) },
            cancellationToken);
        return written.Error != ObjectError.None
            ? await buckets.ExplainAsync(bucket.Value, written.Error, cancellationToken)
            : Describe(request.Key, uploadId, written.Value!, record) with { Encryption = encryption };
    }

    /// <summary>A part records no date, so one whose birth is in the future shows the present time.</summary>
    public ObjectPart DescribePart(HeldPart part) => part.Describe(clock.DateOf(part.Birth));

    /// <inheritdoc cref="UploadRegisters.ReadAsync"/>
    public ValueTask<ObjectResult<HeldUpload>> ReadAsync(
        BucketId bucket, string key, string uploadId, CancellationToken cancellationToken) =>
        _states.ReadAsync(bucket, key, uploadId, cancellationToken);

    /// <inheritdoc cref="UploadRegisters.MoveAsync"/>
    public ValueTask<ObjectResult<HeldUpload>> MoveAsync(
        HeldUpload upload, UploadRecord next, CancellationToken cancellationToken) =>
        _states.MoveAsync(upload, next, cancellationToken);

    /// <inheritdoc cref="UploadRegisters.RemoveAsync"/>
    public ValueTask<ObjectError> RemoveAsync(HeldUpload upload, CancellationToken cancellationToken) =>
        _states.RemoveAsync(upload, cancellationToken);

    /// <summary>Parts behind a number, in order; more than limit are not returned.</summary>
    public async ValueTask<ObjectResult<List<HeldPart>>> ReadPartsAsync(
        HeldUpload upload, int after, int limit, CancellationToken cancellationToken)
    {
        List<HeldPart> parts = [];
        bool isSealed = upload.Record.Fields.Encryption is not null;
        byte[] prefix = RegisterNames.UploadName(upload.Key, upload.UploadId);
        byte[]? from = after >= ushort.MaxValue ? null
            : RegisterNames.OfPart(upload.Bucket, upload.Key, upload.UploadId, after + 1).Name.ToArray();
        while (from is not null && parts.Count < limit)
        {
            ListRequest request = new()
            {
                Space = RegisterSpace.Parts,
                Bucket = upload.Bucket,
                Prefix = prefix,
                From = from,
                Limit = Math.Min(limit - parts.Count, ListLimits.WalkEntries),
            };
            ObjectResult<RegisterPage> rows = await registers.ListAsync(request, cancellationToken);
            if (rows.Error != ObjectError.None)
            {
                return rows.Error;
            }

            foreach (RegisterRow row in rows.Value!.Rows)
            {
                RegisterValue value = row.Values[0];
                int number = RegisterNames.ParsePartNumber(row.Name.Span);
                if (RecordFormat.TryDecode(value, PartRecordCodec.Decode) is { } record)
                {
                    parts.Add(HeldPart.Of(number, value.Birth, record, isSealed));
                }
                else
                {
                    losses.Suspect(RegisterKey.Of(RegisterSpace.Parts, upload.Bucket, row.Name.Span), value.Slot);
                    parts.Add(HeldPart.OfUnparsable(number, value.Birth));
                }

                from = RegisterNames.After(row.Name.Span);
            }

            if (rows.Value.IsEnd)
            {
                break;
            }
        }

        return parts;
    }

    /// <summary>As ObjectKeys.KeepAsync, before the upload becomes a version.</summary>
    public ValueTask<ObjectError> KeepKeyAsync(HeldUpload upload) => keys.KeepAsync(upload.Object, upload.Record.Fields.Encryption);
}
