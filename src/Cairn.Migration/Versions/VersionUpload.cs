using Cairn.Client.S3;
using Cairn.Migration.Runs;
using Cairn.Migration.Sources;

namespace Cairn.Migration.Versions;

/// <summary>Streams one version from the source to the target.</summary>
/// <remarks>
/// Invariant: the version becomes visible only if the bytes that the target received match the source's checksum, and also its ETag
/// where that is a digest.
/// </remarks>
internal sealed class VersionUpload(TargetBucket target, VersionPlan plan, VersionProperties properties, RunState run)
{
    private IReadOnlyList<SourcePart> _sourceParts = [];

    private string Mismatch => run.Options.Explain(
        "The content does not match the source's own ETag or checksum, so it may be damaged.",
        "If the source's ETags are not MD5 digests, run cairn migrate with --ignore-etags.");

    private bool ChecksETag => run.Options.ChecksETags && properties.Encryption is null;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        SourceVersion source = plan.Source;
        _sourceParts = await source.ListPartsAsync(cancellationToken);
        var parts = PartPlan.Compute(source.Size, source.ETag, _sourceParts);
        try
        {
            if (parts.Parts.Count == 0)
            {
                await PutAsync(cancellationToken);
            }
            else
            {
                await UploadAsync(parts, cancellationToken);
            }
        }
        catch (S3Exception refusal) when (refusal.Code is "BadDigest" or "XAmzContentChecksumMismatch")
        {
            // In a multipart upload, the target compares only the checksum.
            bool mayConcernETag = ChecksETag && parts.Parts.Count == 0;
            throw new InvalidDataException(mayConcernETag ? Mismatch : VerifiedStream.Mismatch, refusal);
        }

        if (!parts.IsOriginal)
        {
            const string Note = "The part boundaries may differ, because the original ones are unknown or outside S3's limits.";
            run.Add(new Finding(FindingKind.Note, $"{target.Name}/{plan.Key}", Note) { VersionId = source.Id });
        }
    }

    private List<KeyValuePair<string, string>> CreateHeaders()
    {
        // A null version cannot store a legal hold, not even one that is off.
        List<KeyValuePair<string, string>> headers =
        [
            .. properties.Headers.Where(header => !plan.IsNull || header is not { Key: VersionProperties.LegalHold, Value: "OFF" }),
            .. TargetBucket.OriginOf(plan),
            target.MarkOf(plan, properties),

            // The target stores a migrated version as STANDARD if it does not accept its class.
            new("x-amz-storage-class", properties.StorageClass),
        ];
        if (properties.Encryption is { } encryption)
        {
            headers.Add(new("x-amz-server-side-encryption", encryption == "AES256" ? encryption : "aws:kms"));
        }

        return headers;
    }

    private async Task PutAsync(CancellationToken cancellationToken)
    {
        List<KeyValuePair<string, string>> headers = CreateHeaders();
        if (ChecksETag && ETagText.IsMd5(plan.Source.ETag))
        {
            headers.Add(new("content-md5", Convert.ToBase64String(Convert.FromHexString(plan.Source.ETag))));
        }

        S3Checksum? kept = properties.Checksum is { IsComposite: true } ? null : properties.Checksum;
        if (kept is not null)
        {
            headers.Add(kept.Header);
        }

        UploadRequest request = new(plan.Key, headers) { VersionId = plan.Id };
        long size = plan.Source.Size;
        await using Stream content = await OpenAsync(kept is null ? properties.Checksum : null, cancellationToken);
        await SendBodyAsync(
            content,
            size,
            isLast: true,
            body => target.Transfer.PutStreamAsync(request, body, size, cancellationToken));
    }

    private async Task UploadAsync(PartPlan parts, CancellationToken cancellationToken)
    {
        if (properties.Checksum is not { IsComposite: null } checksum)
        {
            await UploadAsync(parts, properties.Checksum, cancellationToken);
            return;
        }

        // Garage and older MinIO releases do not name the type of a checksum, so both may have to be tried.
        bool isCrc = checksum.Kind.Multipart.FullObject;
        bool isComposite = !isCrc || target.ExpectsCompositeChecksums;
        try
        {
            await UploadAsync(parts, checksum with { IsComposite = isComposite }, cancellationToken);
        }
        catch (S3Exception refusal) when (refusal.Code == "BadDigest")
        {
            await UploadAsync(parts, checksum with { IsComposite = !isComposite }, cancellationToken);
            if (isCrc)
            {
                target.ExpectsCompositeChecksums = !isComposite;
            }
        }
    }

    private async Task UploadAsync(PartPlan parts, S3Checksum? checksum, CancellationToken cancellationToken)
    {
        List<KeyValuePair<string, string>> headers = CreateHeaders();
        List<KeyValuePair<string, string>> completion = [.. TargetBucket.OriginOf(plan)];

        // A composite checksum depends on the part boundaries, and only a CRC can cover several parts as a whole.
        bool isComposite = checksum?.IsComposite == true;
        bool isKept = checksum is not null && (isComposite ? parts.IsOriginal : checksum.Kind.Multipart.FullObject);
        if (isKept)
        {
            headers.Add(new(S3Checksum.AlgorithmHeader, checksum!.Kind.Name));
            headers.Add(new(S3Checksum.TypeHeader, isComposite ? S3Checksum.Composite : S3Checksum.FullObject));
            completion.Add(checksum.Header);
        }

        await target.AbortLeftoversAsync(plan.Key, cancellationToken);
        await target.Transfer.SendMultipartAsync(
            new UploadRequest(plan.Key, headers) { VersionId = plan.Id, CompletionHeaders = completion },
            parts.Parts[0].Size,
            upload => SendPartsAsync(upload, parts, isKept ? null : checksum, cancellationToken),
            cancellationToken);
    }

    /// <summary>Opens the content. If a checksum is given and its parts are known, the stream verifies it.</summary>
    private async Task<Stream> OpenAsync(S3Checksum? checksum, CancellationToken cancellationToken)
    {
        Stream content = await plan.Source.OpenAsync(cancellationToken);
        if (checksum is null)
        {
            return content;
        }

        if (checksum is { IsComposite: false } or { PartCount: 1 })
        {
            return new VerifiedStream(content, checksum, [new SourcePart(1, plan.Source.Size)]);
        }

        bool hasParts = _sourceParts.Count > 0 && _sourceParts.Sum(part => part.Size) == plan.Source.Size
            && _sourceParts.Count == (checksum.PartCount ?? ETagText.CountParts(plan.Source.ETag));
        return hasParts ? new VerifiedStream(content, checksum, _sourceParts) : content;
    }

    private async Task<List<SentPart>> SendPartsAsync(
        OpenUpload upload, PartPlan parts, S3Checksum? verifiedHere, CancellationToken cancellationToken)
    {
        await using Stream content = await OpenAsync(verifiedHere, cancellationToken);
        List<SentPart> sent = [];
        foreach (SourcePart part in parts.Parts)
        {
            await SendBodyAsync(content, part.Size, isLast: part == parts.Parts[^1], async body =>
                sent.Add(await target.Transfer.SendStreamPartAsync(
                    upload, part.Number, body, part.Size, cancellationToken)));
        }

        // Without strict S3 compatibility, MinIO gives an ordinary object a random ETag that ends in -1.
        if (ChecksETag && parts is { IsOriginal: true, Parts.Count: > 1 } && !sent.Any(part => part.HasOpaqueETag))
        {
            byte[] digests = Convert.FromHexString(string.Concat(sent.Select(part => part.ETag.Trim('"'))));
            if (!plan.Source.ETag.StartsWith(S3Client.ComputeETag(digests), StringComparison.OrdinalIgnoreCase))
            {
                throw new InvalidDataException(Mismatch);
            }
        }

        return sent;
    }

    private async Task SendBodyAsync(Stream content, long size, bool isLast, Func<Stream, Task> send)
    {
        await using var body = new PartStream(content, size, isLast, read => run.Advance(MigrationPhase.Copying, versions: 0, read));
        try
        {
            await send(body);
        }
        catch (Exception) when (body.Failure is not null)
        {
            body.Failure.Throw();
            throw;
        }
        catch (Exception failure) when (failure is InvalidOperationException or S3Exception { Code: "RequestTimeout" })
        {
            // The source was too slow for the target, or the HTTP client tried to send the consumed body on a new connection.
            throw new IOException($"The upload was interrupted: {failure.Message}", failure);
        }
    }
}
