using System.Net;
using System.Security.Cryptography;

namespace Cairn.Client.S3;

/// <summary>Requests that bring a bucket into a declared state.</summary>
public sealed partial class S3Client
{
    /// <summary>Removes a setting, which is given by S3's name for it, such as lifecycle. It need not have been set.</summary>
    public async Task DeleteBucketSettingAsync(string bucket, string setting, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(new S3Request(HttpMethod.Delete, bucket).With(setting, ""), cancellationToken);
    }

    /// <summary>Creates an object with a single PUT, unless the key exists. The server verifies the content's MD5 digest.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="key">The key.</param>
    /// <param name="content">A seekable stream of at most 5 GiB. It is read twice from its start, and may be disposed.</param>
    /// <param name="contentType">The media type, or null for the server's default.</param>
    /// <param name="cancellationToken">The object may or may not exist afterwards.</param>
    /// <returns>False if the key exists, in which case nothing was changed.</returns>
    public async Task<bool> TryCreateObjectAsync(
        string bucket, string key, Stream content, string? contentType, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(content);
        content.Position = 0;
#pragma warning disable CA5351 // The digest detects damage, not forgery.
        string digest = Convert.ToBase64String(await MD5.HashDataAsync(content, cancellationToken));
#pragma warning restore CA5351
        content.Position = 0;
        S3Request request = new(HttpMethod.Put, bucket, key) { Stream = content, StreamLength = content.Length, ContentType = contentType };
        try
        {
            using HttpResponseMessage response = await SendAsync(
                request.WithHeaders([new("content-md5", digest), new("if-none-match", "*")]), cancellationToken);
            return true;
        }
        catch (S3Exception failure) when (failure.Status == HttpStatusCode.PreconditionFailed)
        {
            return false;
        }
    }
}
