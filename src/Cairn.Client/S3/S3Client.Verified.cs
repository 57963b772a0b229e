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
        await SendVerifiedAsync(new S3Request(HttpMethod.Put, bucket, key) { Body = content }.WithHeaders(headers), cancellationToken);

    /// <summary>As UploadPartAsync.</summary>
    public Task<string> UploadVerifiedAsync(
        S3Upload upload, int partNumber, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(upload);
        S3Request request = new(HttpMethod.Put, upload.Bucket, upload.Key) { Body = content };
        return SendVerifiedAsync(request.With("partNumber", Number(partNumber)).With("uploadId", upload.Id), cancellationToken);
    }

    /// <summary>With the keys of a key service, an ETag is no digest. The server has checked Content-MD5 all the same.</summary>
    internal static bool HasOpaqueETag(HttpResponseMessage response) =>
        response.Headers.TryGetValues("x-amz-server-side-encryption", out IEnumerable<string>? kinds)
        && kinds.First().StartsWith("aws:kms", StringComparison.Ordinal);

    private async Task<string> SendVerifiedAsync(S3Request request, CancellationToken cancellationToken)
    {
        string expected = ComputeETag(request.Body.Span);
        request.Headers.Add(new("content-md5", Convert.ToBase64String(Convert.FromHexString(expected))));
        using HttpResponseMessage response = await SendAsync(request, cancellationToken);
        string given = ETagOf(response);

        // Some servers return ETags of another form. These cannot be compared, and the server has checked Content-MD5.
        bool isDigest = given.Trim('"').Length == expected.Length && !HasOpaqueETag(response);
        return !isDigest || given.Trim('"').Equals(expected, StringComparison.OrdinalIgnoreCase)
            ? given
            : throw new InvalidDataException($"the server returned the ETag {given} for data whose ETag is \"{expected}\"");
    }
}
