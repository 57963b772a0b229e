using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.Primitives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Writes;

/// <summary>Copies versions inside the store.</summary>
/// <remarks>
/// A copy of the null version onto itself that wants nothing but other metadata or tags is a new record over the same
/// data. Every other copy moves bytes: its data is its own, in the layout, storage class and encryption of its new place.
/// </remarks>
internal sealed class VersionCopier(
    ObjectWrites writes,
    BucketWrites buckets,
    VersionReader reader,
    VersionWriter writer,
    ObjectKeys keys,
    VersionRequirement requirement)
{
    /// <summary>Where an object leads is its own: S3 never copies it, and takes it from the request beside what is copied.</summary>
    private const string OwnHeader = "x-amz-website-redirect-location";

    public async ValueTask<ObjectResult<PutReceipt>> CopyAsync(
        CopyRequest request, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> sourceBucket = await buckets.FindAsync(
            request.SourceBucket, cancellationToken);
        ObjectResult<BucketDescription> bucket = sourceBucket.IsOk
            ? await buckets.FindAsync(request.Destination.Bucket, cancellationToken)
            : sourceBucket;
        if (!bucket.IsOk)
        {
            return bucket.Error;
        }

        ObjectResult<ObjectReader> found = await reader.OpenAsync(
            request.SourceBucket, request.SourceKey, request.SourceVersion, select: null, request.FoundSource, cancellationToken);
        if (!found.IsOk)
        {
            return found.Error;
        }

        (RegisterKey source, FoundVersion version) = (found.Value.Register, found.Value.Version);
        await using CopyBody body = new(
            found.Value.Data, version.Record, version.Encryption, request.Checksum ?? version.Record.Checksum?.Algorithm);
        ObjectError locked = ObjectEncryption.Open(version.Encryption, request.SourceCustomerKey);
        if (locked != ObjectError.None)
        {
            return locked;
        }

        if (!IsExpected(request, version.Record))
        {
            return ObjectError.Conflict;
        }

        if (request.Destination.Encryption is null && version.Encryption is not null)
        {
            request = request with { Destination = request.Destination with { Encryption = version.Encryption.ForCopy() } };
        }

        RegisterKey target = RegisterNames.OfObject(bucket.Value.Id, request.Destination.Key);
        if (source == target && CanKeepBytes(bucket.Value, version, request))
        {
            if (await requirement.AdmitFieldsAsync(request.Destination, cancellationToken) is not { } admitted)
            {
                return ObjectError.NodesOutdated;
            }

            return await ReplaceRecordAsync(bucket.Value, request with { Destination = admitted }, cancellationToken);
        }

        PutRequest put = request.Destination with
        {
            Metadata = MetadataOf(request, version.Record),
            Tags = request.ReplaceTags ? request.Destination.Tags : version.Record.Tags,
        };
        return await writer.PutAsync(put, body, cancellationToken);
    }

    private static bool IsExpected(CopyRequest request, VersionRecord source) =>
        request.ExpectedSourceETag is null || source.ETag.Matches(request.ExpectedSourceETag);

    private static IReadOnlyList<KeyValuePair<string, string>> MetadataOf(CopyRequest request, VersionRecord source) =>
        request.ReplaceMetadata
            ? request.Destination.Metadata
            : [.. source.Metadata.Where(header => header.Key != OwnHeader),
                .. request.Destination.Metadata.Where(header => header.Key == OwnHeader)];

    private bool CanKeepBytes(BucketDescription bucket, FoundVersion version, CopyRequest request) =>
        version.Value.Slot.IsNull
        && bucket.Versioning != BucketVersioning.Enabled
        && !request.Destination.HasLock
        && version.Record.StorageClass == request.Destination.DataClass
        && keys.IsSame(version.Record.Fields, request.Destination.Encryption, request.SourceCustomerKey)
        && (request.Checksum is null || request.Checksum == version.Record.Checksum?.Algorithm);

    private async ValueTask<ObjectResult<PutReceipt>> ReplaceRecordAsync(
        BucketDescription bucket, CopyRequest request, CancellationToken cancellationToken)
    {
        VersionRecord? made = null;
        ObjectResult<RegisterValue?> written = await writes.MutateAsync(
            bucket,
            request.Destination.Key,
            VersionId.Null,
            request.Destination.Condition,
            state =>
            {
                // The version that was found may have been replaced since; whatever stands there now must be what the
                // caller evaluated, and still be what he named.
                if (state.Slot is not { } version || (request.SourceVersion is null && state.Current?.Slot != version.Slot))
                {
                    return MutationDecision.Stop(ObjectError.Conflict);
                }

                VersionRecord source = VersionRecordCodec.Decode(version, withParts: true);
                if (source.IsDeleteMarker
                    || !IsExpected(request, source)
                    || !keys.IsSame(source.Fields, request.Destination.Encryption, request.SourceCustomerKey))
                {
                    return MutationDecision.Stop(ObjectError.Conflict);
                }

                ObjectError error = Conditions.Evaluate(request.Destination.Condition, state.Current);
                if (error != ObjectError.None)
                {
                    return MutationDecision.Stop(error);
                }

                // Its fields are those of a new version, but for the one without which the data cannot be read, and the one that
                // says that another store gave the ETag.
                RecordFields fields = request.Destination.ToFields().WithEncryption(source.Fields.Encryption);
                made = source with
                {
                    Metadata = MetadataOf(request, source),
                    Tags = request.ReplaceTags ? request.Destination.Tags : source.Tags,
                    Fields = source.Fields.Origin is { } origin ? fields.WithOrigin(origin) : fields,
                };
                return MutationDecision.Accept(VersionDrafts.Change(version, made) with { KeepsBirth = false });
            },
            cancellationToken);
        if (written.Error != ObjectError.None)
        {
            return await buckets.ExplainAsync(bucket, written.Error, cancellationToken);
        }

        Check.Invariant(written.Value is not null && made is not null);
        return Descriptions.Receipt(written.Value, made, bucket.ShowsVersions());
    }
}
