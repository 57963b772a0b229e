using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using System.Xml.Linq;
using Cairn.Client.S3;
using Cairn.Migration.Sources;
using Cairn.Primitives.Codecs;

namespace Cairn.Migration.Servers;

/// <summary>Lists the keys of one bucket of an S3 server, each with all of its versions.</summary>
/// <param name="reader">The server.</param>
/// <param name="name">The bucket's name.</param>
/// <param name="hasVersions">If false, no request mentions versions, because some servers do not support them.</param>
internal sealed class ServerBucket(ServerReader reader, string name, bool hasVersions)
{
    private const int PageSize = 1_000;

    /// <summary>Enough for most keys, and cheap if many longer keys share the prefix.</summary>
    private const int KeyPageSize = 20;

    public ServerReader Reader => reader;

    /// <summary>Whether an object may have tags although its HEAD response has no tag count.</summary>
    public bool MayHideTags { get; set; }

    /// <summary>See <see cref="SourceBucket.HidesNestedKeys"/>.</summary>
    public bool HidesNestedKeys { get; init; }

    public S3Request CreateRequest(HttpMethod method, string key, string id) =>
        new S3Request(method, name, key).With("versionId", hasVersions ? id : null);

    public async IAsyncEnumerable<SourceKey> ListKeysAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        List<ServerVersion> versions = [];
        await foreach (ServerVersion version in ListAsync(prefix.Length > 0 ? prefix : null, PageSize, cancellationToken))
        {
            if (versions.Count > 0 && versions[0].Key != version.Key)
            {
                yield return Group(versions[0].Key, versions);
                versions.Clear();
            }

            versions.Add(version);
        }

        if (versions.Count > 0)
        {
            yield return Group(versions[0].Key, versions);
        }
    }

    public async Task<SourceKey> ListKeyAsync(string key, CancellationToken cancellationToken) => Group(
        key, await ListAsync(key, KeyPageSize, cancellationToken).TakeWhile(version => version.Key == key).ToListAsync(cancellationToken));

    /// <summary>
    /// Whether a key that is neither listed nor readable may still have versions behind a delete marker.
    /// </summary>
    public async Task<bool> MayHideVersionsAsync(string key, CancellationToken cancellationToken) =>
        HidesNestedKeys && hasVersions && key.LastIndexOf('/') is > 0 and int end && end < key.Length - 1
        && (await ListKeyAsync(key[..end], cancellationToken)).Versions.Count > 0;

    // Some servers list delete markers apart from versions. A server may also repeat versions if the one that ended a page was deleted.
    private static SourceKey Group(string key, List<ServerVersion> versions) => new(
        key,
        [
            .. versions.DistinctBy(version => version.Id)
                .OrderByDescending(version => version.IsLatest).ThenByDescending(version => version.Modified),
        ]);

    private static string Decode(XElement page, string text) =>
        S3Xml.Text(page, "EncodingType") == "url" ? WebUtility.UrlDecode(text) : text;

    private async IAsyncEnumerable<ServerVersion> ListAsync(
        string? prefix, int pageSize, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string root = hasVersions ? "ListVersionsResult" : "ListBucketResult";
        S3Request request = CreateListing(prefix, pageSize, previous: null);
        while (true)
        {
            (XElement page, ServerVersion[] versions) =
                await reader.ReadXmlAsync(request, root, document => (document, Parse(document)), cancellationToken);
            foreach (ServerVersion version in versions)
            {
                yield return version;
            }

            if (S3Xml.Text(page, "IsTruncated") != "true")
            {
                yield break;
            }

            S3Request next = CreateListing(prefix, PageSize, page);
            request = next.Query != request.Query ? next : throw new InvalidDataException("The server repeats a page of the listing.");
        }
    }

    private S3Request CreateListing(string? prefix, int pageSize, XElement? previous)
    {
        S3Request request = new S3Request(HttpMethod.Get, name)
            .With("encoding-type", "url").With("prefix", prefix).With("max-keys", pageSize.ToString(CultureInfo.InvariantCulture));
        return hasVersions
            ? request.With("versions", "")
                .With("key-marker", Find("NextKeyMarker") is { } key ? Decode(previous!, key) : null)
                .With("version-id-marker", Find("NextVersionIdMarker"))
            : request.With("list-type", "2").With("continuation-token", Find("NextContinuationToken"));

        string? Find(string element) => previous is not null && S3Xml.Text(previous, element) is { Length: > 0 } text ? text : null;
    }

    private ServerVersion[] Parse(XElement page) =>
    [
        .. page.Elements()
            .Where(entry => entry.Name.LocalName is "Contents" or "Version" or "DeleteMarker")
            .Select(entry => Parse(entry, Decode(page, S3Xml.Text(entry, "Key")), isMarker: entry.Name.LocalName == "DeleteMarker"))
            .OrderBy(version => version.Key, Comparer<string>.Create(Utf8Order.Compare)),
    ];

    private ServerVersion Parse(XElement entry, string key, bool isMarker) => new(this, key)
    {
        Id = S3Xml.Text(entry, "VersionId") is { Length: > 0 } id ? id : SourceVersion.NullId,
        Modified = S3Xml.Time(entry, "LastModified"),
        IsLatest = S3Xml.Text(entry, "IsLatest") == "true",
        IsDeleteMarker = isMarker,
        Size = isMarker ? 0 : S3Xml.Number(entry, "Size"),
        ETag = isMarker ? "" : S3Xml.Text(entry, "ETag").Trim('"'),
    };
}
