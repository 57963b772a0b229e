using System.Net;
using System.Runtime.CompilerServices;
using System.Xml.Linq;

namespace Cairn.Client.S3;

/// <summary>Versions of objects.</summary>
public sealed partial class S3Client
{
    /// <summary>Lists versions and delete markers by key, and the newest of each key first.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="prefix">Empty for all keys.</param>
    /// <param name="firstPageSize">Entries of the first request; later ones ask for the server's default.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    public async IAsyncEnumerable<S3ListedVersion> ListVersionsAsync(
        string bucket, string prefix, int firstPageSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        XElement? page = null;
        string? previousQuery = null;
        do
        {
            S3Request request = new S3Request(HttpMethod.Get, bucket).With("versions", "").With("encoding-type", "url")
                .With("prefix", prefix);
            _ = page is null
                ? request.With("max-keys", Number(firstPageSize))
                : request.With("key-marker", WebUtility.UrlDecode(S3Xml.Text(page, "NextKeyMarker")))
                    .With("version-id-marker", S3Xml.OptionalText(page, "NextVersionIdMarker"));
            if (request.Query == previousQuery)
            {
                throw RepeatedPage();
            }

            previousQuery = request.Query;
            using (HttpResponseMessage response = await SendAsync(request, cancellationToken))
            {
                page = await S3Xml.ReadAsync(response, cancellationToken);
            }

            // Any other document would pass for an empty bucket.
            if (page.Name.LocalName != "ListVersionsResult")
            {
                throw new HttpRequestException(HttpRequestError.InvalidResponse, "The response is not a version listing.");
            }

            foreach (XElement entry in page.Elements().Where(element => element.Name.LocalName is "Version" or "DeleteMarker"))
            {
                bool isMarker = entry.Name.LocalName == "DeleteMarker";
                yield return new S3ListedVersion(
                    WebUtility.UrlDecode(S3Xml.Text(entry, "Key")),
                    S3Xml.Text(entry, "VersionId"),
                    S3Xml.Time(entry, "LastModified"),
                    isMarker,
                    isMarker ? 0 : S3Xml.Number(entry, "Size"),
                    isMarker ? "" : S3Xml.Text(entry, "ETag"));
            }
        }
        while (S3Xml.Text(page, "IsTruncated") == "true");
    }

    /// <summary>Opens a listed version, or only its headers; dispose it. If its ETag has changed, the server answers 412.</summary>
    public async Task<S3Object> GetVersionAsync(
        string bucket, S3ListedVersion version, bool withContent, CancellationToken cancellationToken)
    {
        S3Request request = new S3Request(withContent ? HttpMethod.Get : HttpMethod.Head, bucket, version.Key)
            .With("versionId", version.Id).WithHeaders([new("if-match", version.ETag)]);
        HttpResponseMessage response = await SendAsync(request, cancellationToken);
        return new S3Object(response, await response.Content.ReadAsStreamAsync(cancellationToken));
    }

    /// <summary>The XML document of a version's subresource, such as retention or legal-hold.</summary>
    public async Task<string> ReadSubresourceAsync(
        string bucket, S3ListedVersion version, string subresource, CancellationToken cancellationToken)
    {
        S3Request request = new S3Request(HttpMethod.Get, bucket, version.Key).With(subresource, "").With("versionId", version.Id);
        using HttpResponseMessage response = await SendAsync(request, cancellationToken);
        return await response.Content.ReadAsStringAsync(cancellationToken);
    }
}
