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
        CancellationToken cancellationToken)
    {
        S3Request request = PutRequestOf(bucket, key, content, headers);
        using HttpResponseMessage response =
            await SendVerifiedAsync(request, acceptsOtherETags: false, cancellationToken);
    }

    /// <summary>As UploadPartAsync.</summary>
    public async Task<string> UploadVerifiedAsync(
        S3Upload upload, int partNumber, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(upload);
        S3Request request = PartRequestOf(upload, partNumber, content);
        using HttpResponseMessage response =
            await SendVerifiedAsync(request, acceptsOtherETags: false, cancellationToken);
        return ETagOf(response);
    }

    internal static S3Request PutRequestOf(
        string bucket, string key, ReadOnlyMemory<byte> content, IEnumerable<KeyValuePair<string, string>> headers) =>
        new S3Request(HttpMethod.Put, bucket, key) { Body = content }.WithHeaders(headers);

    internal static S3Request PartRequestOf(S3Upload upload, int partNumber, ReadOnlyMemory<byte> content) =>
        WithPart(new S3Request(HttpMethod.Put, upload.Bucket, upload.Key) { Body = content }, upload, partNumber);

    internal static S3Request WithPart(S3Request request, S3Upload upload, int partNumber) =>
        request.With("partNumber", Number(partNumber)).With("uploadId", upload.Id);

    internal static SentPart DescribePart(HttpResponseMessage response, int number) =>
        new(number, ETagOf(response)) { HasOpaqueETag = HasOpaqueETag(response) };

    /// <summary>With SSE-KMS or SSE-C, an ETag is not a digest. The server still checks Content-MD5.</summary>
    internal static bool HasOpaqueETag(HttpResponseMessage response) =>
        response.Headers.Contains("x-amz-server-side-encryption-customer-algorithm")
        || (response.Headers.TryGetValues("x-amz-server-side-encryption", out IEnumerable<string>? kinds)
            && kinds.First().StartsWith("aws:kms", StringComparison.Ordinal));

    /// <returns>The response, which the caller disposes.</returns>
    internal async Task<HttpResponseMessage> SendVerifiedAsync(
        S3Request request, bool acceptsOtherETags, CancellationToken cancellationToken)
    {
        string expected = request.BodyMd5 is { } digest ? Convert.ToHexStringLower(digest) : ComputeETag(request.Body.Span);
        request.Headers.Add(new("content-md5", Convert.ToBase64String(Convert.FromHexString(expected))));
        HttpResponseMessage response = await SendAsync(request, cancellationToken);
        string given = ETagOf(response);
        bool isOpaque = HasOpaqueETag(response) || (acceptsOtherETags && given.Trim('"').Length != expected.Length);
        if (!isOpaque && !given.Trim('"').Equals(expected, StringComparison.OrdinalIgnoreCase))
        {
            response.Dispose();
            throw new InvalidDataException(
                $"the server returned the ETag {given} for data whose ETag is \"{expected}\"");
        }

        return response;
    }
}
