using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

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
        HeldUpload upload, int after, int limit, CancellationToken cancellationToken) =>
        Decode(upload, await ListPartsAsync(upload.Bucket, upload.Key, upload.UploadId, after, limit, cancellationToken));

    /// <summary>Reads an upload, its parts and its object in one round trip.</summary>
    public async ValueTask<ObjectResult<CompletionInputs>> ReadInputsAsync(
        BucketId bucket, string key, string uploadId, CancellationToken cancellationToken)
    {
        if (!VersionId.TryParse(uploadId, out VersionId start) || start.IsNull)
        {
            return ObjectError.NoSuchUpload;
        }

        Task<ObjectResult<HeldUpload>> reading = ReadAsync(bucket, key, uploadId, cancellationToken).AsTask();
        Task<ObjectResult<List<RegisterRow>>> parts = ListPartsAsync(bucket, key, uploadId, 0, int.MaxValue, cancellationToken).AsTask();
        Task<ObjectResult<ResolvedRegister>> current =
            registers.ReadAsync(RegisterNames.OfObject(bucket, key), slot: null, withInline: false, cancellationToken).AsTask();
        await parts.WithoutThrowing();
        await current.WithoutThrowing();
        ObjectResult<HeldUpload> upload = await reading;
        return upload.IsOk ? new CompletionInputs(upload.Value, Decode(upload.Value, await parts), await current) : upload.Error;
    }

    /// <summary>As ObjectKeys.KeepAsync, before the upload becomes a version.</summary>
    public ValueTask<ObjectError> KeepKeyAsync(HeldUpload upload) => keys.KeepAsync(upload.Object, upload.Record.Fields.Encryption);

    private async ValueTask<ObjectResult<List<RegisterRow>>> ListPartsAsync(
        BucketId bucket, string key, string uploadId, int after, int limit, CancellationToken cancellationToken)
    {
        List<RegisterRow> parts = [];
        byte[] prefix = RegisterNames.UploadName(key, uploadId);
        int partition = StoreLayout.PartitionOf(RegisterNames.OfUpload(bucket, key, uploadId));
        byte[]? from = after >= ushort.MaxValue ? null : RegisterNames.OfPart(bucket, key, uploadId, after + 1).Name.ToArray();
        while (from is not null && parts.Count < limit)
        {
            ListRequest request = new()
            {
                Space = RegisterSpace.Parts,
                Bucket = bucket,
                Prefix = prefix,
                From = from,
                Limit = Math.Min(limit - parts.Count, ListLimits.MostEntries),
            };
            ObjectResult<RegisterPage> page = await registers.ListAsync(request, partition, cancellationToken);
            if (!page.IsOk)
            {
                return page.Error;
            }

            parts.AddRange(page.Value.Rows);
            from = page.Value.IsEnd ? null : parts.Count == 0 ? from : RegisterNames.After(parts[^1].Name.Span);
        }

        return parts;
    }

    private ObjectResult<List<HeldPart>> Decode(HeldUpload upload, ObjectResult<List<RegisterRow>> rows) =>
        rows.IsOk ? rows.Value.ConvertAll(row => Decode(upload, row)) : rows.Error;

    private HeldPart Decode(HeldUpload upload, RegisterRow row)
    {
        RegisterValue value = row.Values[0];
        int number = RegisterNames.ParsePartNumber(row.Name.Span);
        if (RecordFormat.TryDecode(value, PartRecordCodec.Decode) is { } record)
        {
            return HeldPart.Of(number, value.Birth, record, isSealed: upload.Record.Fields.Encryption is not null);
        }

        losses.Suspect(RegisterKey.Of(RegisterSpace.Parts, upload.Bucket, row.Name.Span), value.Slot);
        return HeldPart.OfUnparsable(number, value.Birth);
    }
}
