using System.Net;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.SigV4;

namespace Cairn.Client.S3;

/// <summary>The requests that copy, move and share objects.</summary>
public sealed partial class S3Client
{
    /// <summary>The size of the largest object that S3 copies with one request.</summary>
    public const long MaxCopyBytes = 5L << 30;

    /// <summary>Opens an object or one of its parts for reading. The caller disposes the result.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="key">The key.</param>
    /// <param name="partNumber">The number of a part, from 1, or null for the whole object.</param>
    /// <param name="headers">Request headers such as range and if-match, with names in lower case.</param>
    /// <param name="cancellationToken">Ends the request, but not the reading of the content.</param>
    public Task<S3Object> GetPartAsync(
        string bucket, string key, int? partNumber, IEnumerable<KeyValuePair<string, string>> headers, CancellationToken cancellationToken)
    {
        S3Request request = new S3Request(HttpMethod.Get, bucket, key)
            .With("partNumber", partNumber is { } number ? Number(number) : null).WithHeaders(headers);
        return OpenObjectAsync(request, cancellationToken);
    }

    /// <summary>Reads the headers of an object, including its checksums. The result has no content, and the caller disposes it.</summary>
    public Task<S3Object> StatObjectAsync(string bucket, string key, CancellationToken cancellationToken) =>
        OpenObjectAsync(new S3Request(HttpMethod.Head, bucket, key).WithHeaders([S3Checksum.Mode]), cancellationToken);

    /// <summary>Sends any GET or HEAD for an object. The caller disposes the result.</summary>
    public async Task<S3Object> OpenObjectAsync(S3Request request, CancellationToken cancellationToken)
    {
        HttpResponseMessage response = await SendAsync(request, cancellationToken);
        return new S3Object(response, await response.Content.ReadAsStreamAsync(cancellationToken));
    }

    /// <summary>Copies an object of up to <see cref="MaxCopyBytes"/> within the server, with its metadata and tags.</summary>
    /// <param name="source">The object to copy.</param>
    /// <param name="target">The object to create or replace.</param>
    /// <param name="headers">Request headers such as x-amz-acl, with names in lower case.</param>
    /// <param name="cancellationToken">Ends the request. The copy may or may not exist afterwards.</param>
    public async Task CopyObjectAsync(
        (string Bucket, string Key) source,
        (string Bucket, string Key) target,
        IEnumerable<KeyValuePair<string, string>> headers,
        CancellationToken cancellationToken)
    {
        S3Request request = new S3Request(HttpMethod.Put, target.Bucket, target.Key)
            .WithHeaders([new("x-amz-copy-source", $"/{source.Bucket}/{PercentEncoding.Encode(source.Key, keepSlash: true)}"), .. headers]);
        using HttpResponseMessage response = await SendAsync(request, cancellationToken);
        await S3Xml.ReadAsync(response, cancellationToken);
    }

    /// <summary>Deletes an object if it has this ETag, and fails with status 412 otherwise. Some servers ignore the condition.</summary>
    public async Task DeleteIfMatchAsync(string bucket, string key, string eTag, CancellationToken cancellationToken)
    {
        S3Request request = new S3Request(HttpMethod.Delete, bucket, key).WithHeaders([new("if-match", eTag)]);
        using HttpResponseMessage response = await SendAsync(request, cancellationToken);
    }

    /// <summary>Sends one unsigned GET, such as a health check, and returns the response whatever its status is.</summary>
    public async Task<(HttpStatusCode Status, string Body)> ProbeAsync(string path, CancellationToken cancellationToken)
    {
        const int MaxBodyBytes = 1 << 20;
        using HttpResponseMessage response = await _http.SendUnsignedAsync(path, cancellationToken);
        await response.Content.LoadIntoBufferAsync(MaxBodyBytes, cancellationToken);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(cancellationToken));
    }

    /// <summary>Returns a URL that allows one kind of request without credentials, for up to seven days. Nothing is sent.</summary>
    public string Presign(HttpMethod method, string bucket, string key, TimeSpan lifetime)
    {
        string host = options.HostOf(bucket);
        S3Request request = new S3Request(method, bucket, key).With("X-Amz-Security-Token", options.SessionToken);
        string path = _http.BuildPath(request);
        SignableRequest signable = new()
        {
            Method = method.Method,
            Path = path,
            Query = request.Query,
            Headers = new KeyValuePair<string, string>[] { new("host", host) },
            PayloadHash = SignedHttp.UnsignedPayload,
        };
        SigV4Signer signer = new(options.AccessKey, options.SecretKey, options.Region);
        return $"{options.Endpoint.Scheme}://{host}{path}?{signer.Presign(signable, options.Time.GetUtcNow(), lifetime)}";
    }
}
