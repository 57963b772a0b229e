using System.Globalization;
using System.Text;
using System.Xml.Linq;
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
    /// <summary>Above this size, an extra round trip costs less than sending a body that the target rejects.</summary>
    private const long LargeBodyBytes = 1 << 20;

    private static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(5);

    private string Mismatch => run.Options.Explain(
        "The content does not match the source's own ETag or checksum, so it may be damaged.",
        "If the source's ETags are not MD5 digests, run cairn migrate with --ignore-etags.");

    private bool ChecksETag => run.Options.ChecksETags && properties.Encryption is null;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        SourceVersion source = plan.Source;
        var parts = PartPlan.Compute(source.Size, source.ETag, await source.ListPartsAsync(cancellationToken));
        try
        {
            await (parts.Parts.Count == 0 ? PutAsync(cancellationToken) : UploadAsync(parts, cancellationToken));
        }
        catch (S3Exception refusal) when (refusal.Code is "BadDigest" or "XAmzContentChecksumMismatch")
        {
            throw new InvalidDataException(Mismatch, refusal);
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
            new("x-amz-storage-class", properties.StorageClass == "REDUCED_REDUNDANCY" ? properties.StorageClass : "STANDARD"),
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

        if (properties.Checksum is { IsComposite: not true } checksum)
        {
            headers.Add(checksum.Header);
        }

        await using Stream content = await plan.Source.OpenAsync(cancellationToken);
        await SendBodyAsync(
            content, plan.Source.Size, isLast: true, put => put.With("versionId", plan.Id).WithHeaders(headers), cancellationToken);
    }

    private async Task UploadAsync(PartPlan parts, CancellationToken cancellationToken)
    {
        // Garage does not say whether a CRC covers the whole object or the CRCs of its parts, so both may have to be tried.
        bool isAmbiguous = properties.Checksum is { IsComposite: null, Algorithm: "crc32" or "crc32c" };
        bool isComposite = isAmbiguous
            ? target.ExpectsCompositeChecksums
            : properties.Checksum is { IsComposite: true } or { Algorithm: "sha1" or "sha256" };
        try
        {
            await UploadAsync(parts, isComposite, cancellationToken);
        }
        catch (S3Exception refusal) when (isAmbiguous && refusal.Code == "BadDigest")
        {
            await UploadAsync(parts, !isComposite, cancellationToken);
            target.ExpectsCompositeChecksums = !isComposite;
        }
    }

    private async Task UploadAsync(PartPlan parts, bool isComposite, CancellationToken cancellationToken)
    {
        // A composite checksum depends on the part boundaries.
        StoredChecksum? checksum = isComposite && !parts.IsOriginal ? null : properties.Checksum;
        List<KeyValuePair<string, string>> headers = CreateHeaders();
        if (checksum is not null)
        {
            headers.Add(new("x-amz-checksum-algorithm", checksum.Algorithm.ToUpperInvariant()));
            headers.Add(new(StoredChecksum.TypeHeader, isComposite ? "COMPOSITE" : "FULL_OBJECT"));
        }

        await target.AbortLeftoversAsync(plan.Key, cancellationToken);
        S3Request create = target.Listing.CreateRequest(HttpMethod.Post, plan.Key, plan.Id).With("uploads", "").WithHeaders(headers);
        var upload = new S3Upload(target.Name, plan.Key, S3Xml.Text(await target.SendForXmlAsync(create, cancellationToken), "UploadId"));
        try
        {
            XElement list = await SendPartsAsync(upload, parts, cancellationToken);
            S3Request complete = new(HttpMethod.Post, target.Name, plan.Key) { Body = Encoding.UTF8.GetBytes(list.ToString()) };
            complete.With("uploadId", upload.Id).WithHeaders(TargetBucket.OriginOf(plan));
            await target.SendForXmlAsync(complete.WithHeaders(checksum is null ? [] : [checksum.Header]), cancellationToken);
        }
        catch
        {
            await TryAbortAsync(upload);
            throw;
        }
    }

    private async Task<XElement> SendPartsAsync(S3Upload upload, PartPlan parts, CancellationToken cancellationToken)
    {
        await using Stream content = await plan.Source.OpenAsync(cancellationToken);
        XElement list = new("CompleteMultipartUpload");
        List<byte> digests = [];

        // Without strict S3 compatibility, MinIO gives an ordinary object a random ETag that ends in -1.
        bool checksETag = ChecksETag && parts is { IsOriginal: true, Parts.Count: > 1 };
        foreach (SourcePart part in parts.Parts)
        {
            string number = part.Number.ToString(CultureInfo.InvariantCulture);
            Dictionary<string, string> response = await SendBodyAsync(
                content,
                part.Size,
                isLast: part == parts.Parts[^1],
                put => put.With("partNumber", number).With("uploadId", upload.Id),
                cancellationToken);
            list.Add(new XElement("Part", new XElement("PartNumber", number), new XElement("ETag", response["etag"])));
            digests.AddRange(Convert.FromHexString(response["etag"].Trim('"')));
            checksETag &= response.GetValueOrDefault("x-amz-server-side-encryption") != "aws:kms";
        }

        return checksETag && !plan.Source.ETag.StartsWith(S3Client.ComputeETag([.. digests]), StringComparison.OrdinalIgnoreCase)
            ? throw new InvalidDataException(Mismatch)
            : list;
    }

    private async Task<Dictionary<string, string>> SendBodyAsync(
        Stream content, long size, bool isLast, Func<S3Request, S3Request> address, CancellationToken cancellationToken)
    {
        await using var body = new PartStream(content, size, isLast, read => run.Advance(MigrationPhase.Copying, versions: 0, read));
        var request = new S3Request(HttpMethod.Put, target.Name, plan.Key)
        {
            Stream = body,
            StreamLength = size,
            ExpectsContinue = size > LargeBodyBytes,
        };
        try
        {
            return await target.SendAsync(address(request), cancellationToken);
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

    private async Task TryAbortAsync(S3Upload upload)
    {
        using var timeout = new CancellationTokenSource(AbortTimeout);
        try
        {
            await target.Client.AbortUploadAsync(upload, timeout.Token);
        }
        catch (Exception failure) when (failure is S3Exception or HttpRequestException or OperationCanceledException)
        {
            // The next attempt to copy this key aborts the upload.
        }
    }
}
