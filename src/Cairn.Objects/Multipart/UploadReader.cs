using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Multipart;

/// <summary>Describes uploads and their parts.</summary>
internal sealed class UploadReader(BucketCatalog buckets, UploadCatalog uploads, ObjectKeys keys)
{
    public async ValueTask<ObjectResult<FoundUpload>> GetAsync(
        BucketRef bucketRef, string key, string uploadId, CancellationToken cancellationToken)
    {
        ObjectResult<HeldUpload> upload = await FindAsync(bucketRef, key, uploadId, cancellationToken);
        return upload.IsOk ? new FoundUpload(Describe(upload.Value), upload.Value) : upload.Error;
    }

    public async ValueTask<ObjectResult<FoundUpload>> GetForCompletionAsync(
        BucketRef bucketRef, string key, string uploadId, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(bucketRef, cancellationToken);
        ObjectResult<CompletionInputs> inputs =
            bucket.IsOk ? await uploads.ReadInputsAsync(bucket.Value.Id, key, uploadId, cancellationToken) : bucket.Error;
        return inputs.IsOk ? new FoundUpload(Describe(inputs.Value.Upload), inputs.Value.Upload) { Inputs = inputs.Value } : inputs.Error;
    }

    public async ValueTask<ObjectResult<PartPage>> ListPartsAsync(
        BucketRef bucketRef, string key, string uploadId, int after, int limit, CancellationToken cancellationToken)
    {
        ObjectResult<HeldUpload> upload = await FindAsync(bucketRef, key, uploadId, cancellationToken);
        if (!upload.IsOk)
        {
            return upload.Error;
        }

        if (limit <= 0)
        {
            return new PartPage(Describe(upload.Value), [], null);
        }

        // One more than wanted tells whether there is a next page.
        int most = limit == int.MaxValue ? limit : limit + 1;
        ObjectResult<List<HeldPart>> held = await uploads.ReadPartsAsync(upload.Value, after, most, cancellationToken);
        if (!held.IsOk)
        {
            return held.Error;
        }

        bool isTruncated = held.Value.Count > limit;
        List<HeldPart> parts = isTruncated ? held.Value.GetRange(0, limit) : held.Value;
        return new PartPage(
            Describe(upload.Value),
            parts.ConvertAll(uploads.DescribePart),
            isTruncated ? parts[^1].Number : null);
    }

    private UploadDescription Describe(HeldUpload upload)
    {
        UploadDescription description = UploadCatalog.Describe(upload.Key, upload.UploadId, upload.Value, upload.Record);
        ObjectEncryption? encryption = keys.Find(upload.Object, upload.Record.Fields);
        return encryption is null ? description : description with { Encryption = encryption };
    }

    private async ValueTask<ObjectResult<HeldUpload>> FindAsync(
        BucketRef bucketRef, string key, string uploadId, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await buckets.FindAsync(bucketRef, cancellationToken);
        return bucket.IsOk
            ? await uploads.ReadAsync(bucket.Value.Id, key, uploadId, cancellationToken)
            : bucket.Error;
    }
}
