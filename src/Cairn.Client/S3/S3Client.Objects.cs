using System.Net;
using System.Security.Cryptography;
using System.Xml.Linq;

namespace Cairn.Client.S3;

/// <summary>Objects.</summary>
public sealed partial class S3Client
{
    /// <summary>Puts an object from memory; its content is signed.</summary>
    /// <returns>The ETag, with quotes.</returns>
    public Task<string> PutObjectAsync(string bucket, string key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        PutObjectAsync(bucket, key, content, [], cancellationToken);

    /// <summary>The same with headers, such as metadata. Their names are in lower case.</summary>
    public async Task<string> PutObjectAsync(
        string bucket,
        string key,
        ReadOnlyMemory<byte> content,
        IEnumerable<KeyValuePair<string, string>> headers,
        CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(
            WithMd5(new S3Request(HttpMethod.Put, bucket, key) { Body = content }).WithHeaders(headers), cancellationToken);
        return ETagOf(response);
    }

    /// <summary>Puts an object from a stream of known length, without holding it in memory; its content is not signed.</summary>
    /// <returns>The ETag, with quotes.</returns>
    public async Task<string> PutObjectAsync(
        string bucket, string key, Stream content, long length, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(
            new S3Request(HttpMethod.Put, bucket, key) { Stream = content, StreamLength = length }, cancellationToken);
        return ETagOf(response);
    }

    /// <summary>Opens an object for reading; dispose it.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="key">The key.</param>
    /// <param name="range">First and last byte; null: everything.</param>
    /// <param name="cancellationToken">Ends the request, not the reading.</param>
    public async Task<S3Object> GetObjectAsync(
        string bucket, string key, (long First, long Last)? range, CancellationToken cancellationToken)
    {
        var request = new S3Request(HttpMethod.Get, bucket, key);
        if (range is var (first, last))
        {
            request.Headers.Add(new("range", $"bytes={Number(first)}-{Number(last)}"));
        }

        HttpResponseMessage response = await SendAsync(request, cancellationToken);
        Stream content = await response.Content.ReadAsStreamAsync(cancellationToken);
        return new S3Object(response, content);
    }

    /// <summary>Describes an object; null when there is none.</summary>
    public async Task<S3ObjectDescription?> DescribeObjectAsync(
        string bucket, string key, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(
            new S3Request(HttpMethod.Head, bucket, key) { MayBeMissing = true }, cancellationToken);
        return response.StatusCode == HttpStatusCode.NotFound ? null : S3ObjectDescription.From(response);
    }

    /// <summary>The tags of an object.</summary>
    public Task<Dictionary<string, string>> ReadTagsAsync(string bucket, string key, CancellationToken cancellationToken) =>
        ReadTagsAsync(bucket, key, version: null, cancellationToken);

    /// <summary>The tags of a version; null means the current one.</summary>
    public async Task<Dictionary<string, string>> ReadTagsAsync(
        string bucket, string key, string? version, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(
            new S3Request(HttpMethod.Get, bucket, key).With("tagging", "").With("versionId", version), cancellationToken);
        XElement root = await S3Xml.ReadAsync(response, cancellationToken);
        return root.Descendants(root.Name.Namespace + "Tag").ToDictionary(tag => S3Xml.Text(tag, "Key"), tag => S3Xml.Text(tag, "Value"));
    }

    /// <summary>Deletes an object; one that is not there is deleted successfully.</summary>
    public async Task DeleteObjectAsync(string bucket, string key, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(
            new S3Request(HttpMethod.Delete, bucket, key), cancellationToken);
    }

    // S3 demands an integrity header on DeleteObjects and on locked objects; MD5 is the one every server understands.
    private static S3Request WithMd5(S3Request request)
    {
#pragma warning disable CA5351 // Not a defence against forgery: the signature covers the content.
        string digest = Convert.ToBase64String(MD5.HashData(request.Body.Span));
#pragma warning restore CA5351
        request.Headers.Add(new("content-md5", digest));
        return request;
    }

    private static string ETagOf(HttpResponseMessage response) =>
        response.Headers.TryGetValues("ETag", out IEnumerable<string>? values) ? values.First() : "";
}
