using System.Security.Cryptography;

namespace Cairn.Client.S3;

/// <summary>Writes that do not take the server's word: each throws InvalidDataException unless its ETag fits the bytes.</summary>
public sealed partial class S3Client
{
    /// <summary>The ETag that S3 gives these bytes, without quotes.</summary>
    public static string ComputeETag(ReadOnlySpan<byte> content) =>
#pragma warning disable CA5351 // Finds damage, not forgery.
        Convert.ToHexStringLower(MD5.HashData(content));
#pragma warning restore CA5351

    /// <summary>Puts an object from memory, with headers whose names are in lower case.</summary>
    public async Task PutVerifiedAsync(
        string bucket,
        string key,
        ReadOnlyMemory<byte> content,
        IEnumerable<KeyValuePair<string, string>> headers,
        CancellationToken cancellationToken) =>
        await SendVerifiedAsync(PutRequestOf(bucket, key, content, headers), acceptsOtherETags: false, cancellationToken);

    /// <summary>As UploadPartAsync.</summary>
    public Task<string> UploadVerifiedAsync(
        S3Upload upload, int partNumber, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(upload);
        return SendVerifiedAsync(PartRequestOf(upload, partNumber, content), acceptsOtherETags: false, cancellationToken);
    }

    internal static S3Request PutRequestOf(
        string bucket, string key, ReadOnlyMemory<byte> content, IEnumerable<KeyValuePair<string, string>> headers) =>
        new S3Request(HttpMethod.Put, bucket, key) { Body = content }.WithHeaders(headers);

    internal static S3Request PartRequestOf(S3Upload upload, int partNumber, ReadOnlyMemory<byte> content) =>
        new S3Request(HttpMethod.Put, upload.Bucket, upload.Key) { Body = content }
            .With("partNumber", Number(partNumber)).With("uploadId", upload.Id);

    /// <summary>With the keys of a key service, an ETag is no digest. The server has checked Content-MD5 all the same.</summary>
    internal static bool HasOpaqueETag(HttpResponseMessage response) =>
        response.Headers.TryGetValues("x-amz-server-side-encryption", out IEnumerable<string>? kinds)
        && kinds.First().StartsWith("aws:kms", StringComparison.Ordinal);

    internal async Task<string> SendVerifiedAsync(S3Request request, bool acceptsOtherETags, CancellationToken cancellationToken)
    {
        string expected = request.BodyMd5 is { } digest ? Convert.ToHexStringLower(digest) : ComputeETag(request.Body.Span);
        request.Headers.Add(new("content-md5", Convert.ToBase64String(Convert.FromHexString(expected))));
        using HttpResponseMessage response = await SendAsync(request, cancellationToken);
        string given = ETagOf(response);
        bool isOpaque = HasOpaqueETag(response) || (acceptsOtherETags && given.Trim('"').Length != expected.Length);
        return isOpaque || given.Trim('"').Equals(expected, StringComparison.OrdinalIgnoreCase)
            ? given
            : throw new InvalidDataException($"the server returned the ETag {given} for data whose ETag is \"{expected}\"");
    }
}
