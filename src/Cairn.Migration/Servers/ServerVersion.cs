using System.Globalization;
using System.Net;
using Cairn.Client.S3;
using Cairn.Migration.Sources;

namespace Cairn.Migration.Servers;

/// <summary>A version on an S3 server. Each response is checked against the listing, so that two objects are never mixed.</summary>
internal sealed class ServerVersion(ServerBucket bucket, string key) : SourceVersion
{
    public string Key => key;

    public bool IsLatest { get; init; }

    public override async Task<VersionDetails> DescribeAsync(CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await ReadHeadersAsync(cancellationToken);
        Dictionary<string, string> headers = ServerReader.HeadersOf(response);
        bool mayHaveTags = bucket.MayHideTags || headers.ContainsKey("x-amz-tagging-count");
        return new VersionDetails(headers, mayHaveTags ? await ReadTagsAsync(cancellationToken) : []);
    }

    public override async Task<IReadOnlyList<SourcePart>> ListPartsAsync(CancellationToken cancellationToken)
    {
        int count = ETagText.CountParts(ETag);
        List<SourcePart> parts = [];
        try
        {
            for (int number = 1; number < count; number++)
            {
                S3Request request = bucket.CreateRequest(HttpMethod.Head, key, Id)
                    .With("partNumber", number.ToString(CultureInfo.InvariantCulture));
                using HttpResponseMessage response = await SendAsync(request, cancellationToken);
                parts.Add(new SourcePart(number, response.Content.Headers.ContentLength ?? Size));
            }
        }
        catch (InvalidDataException)
        {
            // The server does not support the parameter, or the part numbers have gaps.
            return await ReadPartAttributesAsync(cancellationToken);
        }

        // A server that ignores the parameter reports the size of the whole object for each part.
        long rest = Size - parts.Sum(part => part.Size);
        return count > 0 && (rest > 0 || count == 1) ? [.. parts, new SourcePart(count, rest)] : [];
    }

    public override async Task<Stream> OpenAsync(CancellationToken cancellationToken)
    {
        if (Size == 0)
        {
            return Stream.Null;
        }

        HttpResponseMessage response = await SendAsync(bucket.CreateRequest(HttpMethod.Get, key, Id), cancellationToken);
        if (response.Content.Headers.ContentLength is { } length && length != Size)
        {
            response.Dispose();
            throw new IOException($"The server sends {length} bytes of an object that it lists with {Size}.");
        }

        return await response.Content.ReadAsStreamAsync(cancellationToken);
    }

    private async Task<HttpResponseMessage> ReadHeadersAsync(CancellationToken cancellationToken)
    {
        try
        {
            S3Request request = bucket.CreateRequest(HttpMethod.Head, key, Id).WithHeaders([S3Checksum.Mode]);
            return await SendAsync(request, cancellationToken);
        }
        catch (InvalidDataException failure)
            when (failure.GetBaseException() is S3Exception refusal && S3Checksum.MayBeUnsupported(refusal))
        {
            return await SendAsync(bucket.CreateRequest(HttpMethod.Head, key, Id), cancellationToken);
        }
    }

    private async Task<HttpResponseMessage> SendAsync(S3Request request, CancellationToken cancellationToken)
    {
        HttpResponseMessage response;
        try
        {
            response = await bucket.Reader.OpenAsync(request, cancellationToken);
        }
        catch (InvalidDataException refusal) when (ServerReader.StatusOf(refusal) == HttpStatusCode.NotFound)
        {
            throw new SourceChangedException();
        }
        catch (InvalidDataException refusal) when (ServerReader.StatusOf(refusal) == HttpStatusCode.BadRequest)
        {
            throw new InvalidDataException(
                $"{refusal.Message}. If the object is encrypted with SSE-C, copy it with a client that has its key.", refusal);
        }

        if (!IsSameVersion(response))
        {
            response.Dispose();
            throw new SourceChangedException();
        }

        return response;
    }

    // For an encrypted key that ends in a slash, MinIO returns the ETag in its encrypted form, which is longer than the listed one.
    private bool IsSameVersion(HttpResponseMessage response) =>
        response.Headers.NonValidated.TryGetValues("etag", out var values) && values.ToString().Trim('"') is var etag
        && !(key.EndsWith('/') && etag.Length > ETag.Length)
            ? etag == ETag
            : response.Content.Headers.LastModified?.ToUnixTimeSeconds() == Modified.ToUnixTimeSeconds();

    private async Task<SourcePart[]> ReadPartAttributesAsync(CancellationToken cancellationToken)
    {
        S3Request request = bucket.CreateRequest(HttpMethod.Get, key, Id).With("attributes", "")
            .WithHeaders([new("x-amz-object-attributes", "ObjectParts"), new("x-amz-max-parts", $"{ETagText.MaxParts}")]);
        try
        {
            return await bucket.Reader.ReadAsync<SourcePart[]>(
                request,
                async (response, token) => response.Headers.AcceptRanges.Count > 0 && response.Content.Headers.ContentLength == Size
                    ? [] // The server ignored the parameter and is sending the object.
                    : [
                        .. (await S3Xml.ReadAsync(response, token)).Descendants().Where(element => element.Name.LocalName == "Part")
                            .Select(part => new SourcePart((int)S3Xml.Number(part, "PartNumber"), S3Xml.Number(part, "Size"))),
                    ],
                cancellationToken);
        }
        catch (InvalidDataException)
        {
            return [];
        }
    }

    private async Task<Dictionary<string, string>> ReadTagsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await bucket.Reader.ReadXmlAsync(
                bucket.CreateRequest(HttpMethod.Get, key, Id).With("tagging", ""),
                "Tagging",
                root => root.Descendants(root.Name.Namespace + "Tag").DistinctBy(tag => S3Xml.Text(tag, "Key"))
                    .ToDictionary(tag => S3Xml.Text(tag, "Key"), tag => S3Xml.Text(tag, "Value")),
                cancellationToken);
        }
        catch (InvalidDataException refusal) when (ServerReader.IsUnsupported(refusal))
        {
            bucket.MayHideTags = false;
            return [];
        }
        catch (InvalidDataException refusal) when (ServerReader.StatusOf(refusal) == HttpStatusCode.NotFound)
        {
            return refusal.InnerException is S3Exception { Code: "NoSuchTagSet" } ? [] : throw new SourceChangedException();
        }
    }
}
