using System.Net;
using System.Text;
using System.Xml.Linq;

namespace Cairn.Client.S3;

/// <summary>Buckets and what is in them.</summary>
public sealed partial class S3Client
{
    private static readonly XNamespace Xmlns = "http://s3.amazonaws.com/doc/2006-03-01/";

    /// <summary>Makes a bucket; one that this account already owns is an exception (BucketAlreadyOwnedByYou).</summary>
    public async Task CreateBucketAsync(string bucket, CancellationToken cancellationToken)
    {
        // AWS refuses the constraint for its first region, and demands it for all others.
        XElement location = new(Xmlns + "CreateBucketConfiguration", new XElement(Xmlns + "LocationConstraint", options.Region));
        byte[] body = options.Region == "us-east-1" ? [] : Encoding.UTF8.GetBytes(location.ToString(SaveOptions.DisableFormatting));
        using HttpResponseMessage response = await SendAsync(new S3Request(HttpMethod.Put, bucket) { Body = body }, cancellationToken);
    }

    /// <summary>Returns the ID that tells a bucket from its namesakes and copies.</summary>
    /// <returns>Null if the server is not Cairn, the bucket does not exist, or the access key may not list all of it.</returns>
    public async Task<string?> FindBucketIdAsync(string bucket, CancellationToken cancellationToken)
    {
        try
        {
            using HttpResponseMessage response = await SendAsync(
                new S3Request(HttpMethod.Head, bucket).WithHeaders([new(CopyHeaders.BucketId, "present")]), cancellationToken);
            return response.Headers.TryGetValues(CopyHeaders.BucketId, out IEnumerable<string>? values) ? values.First() : null;
        }
        catch (S3Exception refusal) when (!refusal.IsTransient)
        {
            return null;
        }
    }

    /// <summary>Has the bucket encrypt with keys of the store (SSE-S3) what is put from then on.</summary>
    public Task EncryptBucketAsync(string bucket, CancellationToken cancellationToken) => PutBucketSettingAsync(
        bucket,
        "encryption",
        Encoding.UTF8.GetBytes(
            "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm>"
            + "</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>"),
        cancellationToken);

    /// <summary>Replaces one of a bucket's settings.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="setting">S3's name for it in the query, such as lifecycle.</param>
    /// <param name="document">As S3 has it.</param>
    /// <param name="cancellationToken">The setting may or may not have been replaced.</param>
    public async Task PutBucketSettingAsync(
        string bucket, string setting, ReadOnlyMemory<byte> document, CancellationToken cancellationToken)
    {
        S3Request request = new(HttpMethod.Put, bucket) { Body = document };

        // AWS demands a digest for most settings.
        using HttpResponseMessage response = await SendAsync(WithMd5(request).With(setting, ""), cancellationToken);
    }

    /// <summary>Whether somebody has made the setting; by S3's name for it, such as lifecycle.</summary>
    public async Task<bool> HasBucketSettingAsync(string bucket, string setting, CancellationToken cancellationToken) =>
        await FindBucketSettingAsync(bucket, setting, cancellationToken) is not null;

    /// <summary>The document of a setting; null if nobody has made it.</summary>
    public async Task<string?> FindBucketSettingAsync(string bucket, string setting, CancellationToken cancellationToken)
    {
        try
        {
            using HttpResponseMessage response = await SendAsync(
                new S3Request(HttpMethod.Get, bucket).With(setting, ""), cancellationToken);

            // Only these have an answer where nothing was set.
            string? sign = setting switch { "versioning" => "<Status>", "notification" => "<Event>", _ => null };
            string document = await response.Content.ReadAsStringAsync(cancellationToken);
            return sign is null || document.Contains(sign, StringComparison.Ordinal) ? document : null;
        }
        catch (S3Exception missing) when (missing.Status == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>Whether the bucket exists and may be seen.</summary>
    public async Task<bool> HasBucketAsync(string bucket, CancellationToken cancellationToken)
    {
        try
        {
            using HttpResponseMessage response = await SendAsync(
                new S3Request(HttpMethod.Head, bucket), cancellationToken);
            return true;
        }
        catch (S3Exception failure) when (failure.Status == HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    /// <summary>Removes an empty bucket.</summary>
    public async Task DeleteBucketAsync(string bucket, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await SendAsync(
            new S3Request(HttpMethod.Delete, bucket), cancellationToken);
    }

    /// <summary>Lists all buckets, across all pages of the listing.</summary>
    public async Task<IReadOnlyList<S3Bucket>> ListBucketsAsync(CancellationToken cancellationToken)
    {
        // AWS refuses a request without a page size from an account that may have more than 10,000 buckets.
        string? pageSize = AwsHosts.IsAws(options.Endpoint) ? "10000" : null;
        List<S3Bucket> buckets = [];
        HashSet<string> tokens = [];
        string? next = null;
        do
        {
            S3Request request =
                new S3Request(HttpMethod.Get).With("max-buckets", pageSize).With("continuation-token", next);
            using HttpResponseMessage response = await SendAsync(request, cancellationToken);
            XElement root = await S3Xml.ReadAsync(response, cancellationToken);
            if (root.Name.LocalName != "ListAllMyBucketsResult")
            {
                throw new HttpRequestException(
                    HttpRequestError.InvalidResponse,
                    "The response is not a list of buckets. Check that the URL has the port of the S3 API.");
            }

            buckets.AddRange(root.Descendants(root.Name.Namespace + "Bucket")
                .Select(bucket => new S3Bucket(S3Xml.Text(bucket, "Name"), S3Xml.Time(bucket, "CreationDate"))));
            next = S3Xml.Text(root, "ContinuationToken");
            if (!tokens.Add(next))
            {
                throw RepeatedPage();
            }
        }
        while (next.Length > 0);

        return buckets;
    }

    /// <summary>One page of a listing (ListObjectsV2).</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="query">What to list; a page's own continuation goes on behind it.</param>
    /// <param name="cancellationToken">Ends the request.</param>
    public async Task<S3ObjectPage> ListObjectsAsync(
        string bucket, S3ListQuery query, CancellationToken cancellationToken)
    {
        S3Request request = new S3Request(HttpMethod.Get, bucket)
            .With("list-type", "2")
            .With("encoding-type", "url")
            .With("prefix", query.Prefix)
            .With("delimiter", query.Delimiter)
            .With("start-after", query.StartAfter)
            .With("continuation-token", query.ContinuationToken)
            .With("max-keys", query.MaxKeys is { } limit ? Number(limit) : null);
        using HttpResponseMessage response = await SendAsync(request, cancellationToken);
        XElement root = await S3Xml.ReadAsync(response, cancellationToken);
        string? next = S3Xml.OptionalText(root, "NextContinuationToken");

        // Callers delete what a listing lacks, so no other response may pass for the end of one.
        if (!root.Name.LocalName.StartsWith("List", StringComparison.Ordinal) || root.Name.LocalName == "ListAllMyBucketsResult"
            || (S3Xml.Text(root, "IsTruncated") == "true" && string.IsNullOrEmpty(next)))
        {
            throw new HttpRequestException(HttpRequestError.InvalidResponse, "The response is not a ListObjectsV2 listing.");
        }

        if (S3Xml.Text(root, "IsTruncated") == "false" || next is "")
        {
            next = null;
        }

        if (next is not null && next == query.ContinuationToken)
        {
            throw RepeatedPage();
        }

        return new S3ObjectPage(
            [.. root.Elements(root.Name.Namespace + "Contents").Select(ReadListedObject)],
            [.. root.Elements(root.Name.Namespace + "CommonPrefixes").Select(p => WebUtility.UrlDecode(S3Xml.Text(p, "Prefix")))],
            next);
    }

    private static HttpRequestException RepeatedPage() =>
        new(HttpRequestError.InvalidResponse, "The server repeats a page of the listing.");

    // AWS and MinIO write a space as a plus sign.
    private static S3ListedObject ReadListedObject(XElement element) => new(
        WebUtility.UrlDecode(S3Xml.Text(element, "Key")),
        S3Xml.Number(element, "Size"),
        S3Xml.Text(element, "ETag"),
        S3Xml.Time(element, "LastModified"))
    {
        StorageClass = S3Xml.OptionalText(element, "StorageClass"),
    };
}
