using System.Globalization;
using Cairn.Client.S3;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>An object or a version to download.</summary>
internal sealed record ObjectSource(S3Client Client, string Bucket, string Key)
{
    /// <summary>The version, or null for the current one.</summary>
    public string? VersionId { get; init; }

    /// <summary>The ETag without quotes that the object must have, or null. Otherwise requests fail with 412.</summary>
    public string? RequiredETag { get; init; }

    /// <summary>Whether a large object may be divided into ranges, so that they can be read at once.</summary>
    public bool AllowsRanges { get; init; }

    public Verification Verification { get; init; }

    /// <summary>Called if the content cannot be verified, because another store gave the object an ETag that is not its digest.</summary>
    public Action? NoteForeignETag { get; init; }

    /// <summary>
    /// Sends a GET or a HEAD for the whole object, and asks for its checksum if that is to be verified.
    /// </summary>
    public async Task<S3Object> RequestWholeAsync(HttpMethod method, CancellationToken cancellationToken)
    {
        if (Verification != Verification.None)
        {
            try
            {
                return await RequestAsync(method, partNumber: null, [S3Checksum.Mode], cancellationToken);
            }
            catch (S3Exception refusal) when (S3Checksum.MayBeUnsupported(refusal))
            {
                // If the header was not the cause, the next request fails in the same way.
            }
        }

        return await RequestAsync(method, partNumber: null, [], cancellationToken);
    }

    public async Task<S3Checksum?> FindChecksumAsync(CancellationToken cancellationToken)
    {
        ObjectSource verified = this with { Verification = Verification.Checksum };
        using S3Object head = await verified.RequestWholeAsync(HttpMethod.Head, cancellationToken);
        return S3Checksum.Find(head.FindHeader);
    }

    /// <summary>Sends a GET or a HEAD for the object or one of its parts. The caller disposes the result.</summary>
    public Task<S3Object> RequestAsync(
        HttpMethod method, int? partNumber, KeyValuePair<string, string>[] headers, CancellationToken cancellationToken)
    {
        S3Request request = new S3Request(method, Bucket, Key).With("versionId", VersionId)
            .With("partNumber", partNumber?.ToString(CultureInfo.InvariantCulture)).WithHeaders(headers);
        request.Headers.Add(new(CopyHeaders.ForCopy, "true"));
        if (RequiredETag is { Length: > 0 })
        {
            request.Headers.Add(new("if-match", $"\"{RequiredETag}\""));
        }

        return Client.OpenObjectAsync(request, cancellationToken);
    }
}
