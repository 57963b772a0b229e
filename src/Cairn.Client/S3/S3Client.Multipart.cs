using System.Text;
using System.Xml.Linq;

namespace Cairn.Client.S3;

/// <summary>Multipart uploads.</summary>
public sealed partial class S3Client
{
    /// <summary>Begins an upload.</summary>
    public Task<S3Upload> CreateUploadAsync(string bucket, string key, CancellationToken cancellationToken) =>
        CreateUploadAsync(bucket, key, [], cancellationToken);

    /// <summary>The same with headers for the object, such as metadata. Their names are in lower case.</summary>
    public Task<S3Upload> CreateUploadAsync(
        string bucket,
        string key,
        IEnumerable<KeyValuePair<string, string>> headers,
        CancellationToken cancellationToken) =>
        CreateUploadAsync(new S3Request(HttpMethod.Post, bucket, key).WithHeaders(headers), cancellationToken);

    /// <summary>Sends a part, replacing an earlier one of the number (from 1).</summary>
    /// <returns>The part's ETag, with quotes.</returns>
    public async Task<string> UploadPartAsync(
        S3Upload upload, int partNumber, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        S3Request request = WithMd5(PartRequestOf(upload, partNumber, content));
        using HttpResponseMessage response = await SendAsync(request, cancellationToken);
        return ETagOf(response);
    }

    /// <summary>Turns the parts into an object.</summary>
    /// <param name="upload">The upload.</param>
    /// <param name="partTags">The ETags of parts 1, 2, 3, ... in order.</param>
    /// <param name="cancellationToken">The object may or may not exist afterwards.</param>
    public Task CompleteUploadAsync(
        S3Upload upload, IReadOnlyList<string> partTags, CancellationToken cancellationToken) =>
        CompleteUploadAsync(
            upload, partTags.Select((tag, index) => new SentPart(index + 1, tag)), [], cancellationToken);

    /// <summary>Drops an upload and its parts.</summary>
    public async Task AbortUploadAsync(S3Upload upload, CancellationToken cancellationToken)
    {
        S3Request request = new S3Request(HttpMethod.Delete, upload.Bucket, upload.Key).With("uploadId", upload.Id);
        using HttpResponseMessage response = await SendAsync(request, cancellationToken);
    }

    internal async Task<S3Upload> CreateUploadAsync(S3Request request, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(request.With("uploads", ""), cancellationToken);
        XElement root = await S3Xml.ReadAsync(response, cancellationToken);
        return new S3Upload(request.Bucket, request.Key, S3Xml.Text(root, "UploadId"));
    }

    internal async Task CompleteUploadAsync(
        S3Upload upload,
        IEnumerable<SentPart> parts,
        IEnumerable<KeyValuePair<string, string>> headers,
        CancellationToken cancellationToken)
    {
        var body = new XElement(
            Xmlns + "CompleteMultipartUpload",
            parts.Select(part => new XElement(
                Xmlns + "Part",
                new XElement(Xmlns + "PartNumber", part.Number),
                new XElement(Xmlns + "ETag", part.ETag),
                part.Checksum is { } checksum ? new XElement(Xmlns + checksum.Kind.Element, checksum.Value) : null)));
        S3Request request = new S3Request(HttpMethod.Post, upload.Bucket, upload.Key)
        {
            Body = Encoding.UTF8.GetBytes(body.ToString(SaveOptions.DisableFormatting)),
            ContentType = "application/xml",
        }.With("uploadId", upload.Id).WithHeaders(headers);
        using HttpResponseMessage response = await SendAsync(request, cancellationToken);
        await S3Xml.ReadAsync(response, cancellationToken);
    }
}
