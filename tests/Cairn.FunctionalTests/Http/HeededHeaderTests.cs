using System.Security.Cryptography;
using System.Text;
using Cairn.FunctionalTests.Hosting;
using Cairn.S3.Routing;
using Cairn.S3.Settings;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Xunit;

namespace Cairn.FunctionalTests.Http;

/// <summary>
/// Method: good requests to a server that notes which headers an operation asks for. Each header that its row claims to
/// heed must be among them. Does not say what the operation makes of the value.
/// </summary>
public sealed class HeededHeaderTests(S3Server server)
{
    private const string Versioning = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
    private const string Cors = "<CORSConfiguration><CORSRule><AllowedOrigin>https://a.test</AllowedOrigin>"
        + "<AllowedMethod>GET</AllowedMethod></CORSRule></CORSConfiguration>";

    private const string Tagging = "<Tagging><TagSet/></Tagging>";

    /// <summary>Collected in one walk over all headers; that they come back is tested with the objects.</summary>
    private static readonly string[] Kept =
    [
        "cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires",
        "x-amz-meta-", "x-amz-website-redirect-location",
    ];

    /// <summary>Read to find the operation and the framing of its body.</summary>
    private static readonly string[] ReadToRoute =
        ["content-encoding", "content-length", "x-amz-copy-source", "x-minio-source-replication-request"];

    private readonly Dictionary<string, HashSet<string>> _asked = [];
    private WatchedHeaders? _last;
    private RawS3 _raw = null!;

    [Fact]
    public async Task Every_header_that_an_operation_claims_to_heed_is_looked_at()
    {
        Uri address = await server.StartAsync(new S3Options(), watch: Watch);
        _raw = new RawS3(address, server.Signer);
        string bucket = await server.NewBucketAsync();
        await AskAboutBucketAsync(bucket);
        await AskAboutMetadataTablesAsync(bucket);
        await AskAboutObjectAsync(bucket);
        await AskAboutUploadAsync(bucket);
        await AskAboutLocksAsync(bucket);

        string[] overlooked =
        [
            .. from row in OperationTable.Rows
               where row.Handler is not null
               from name in row.Heeds.Where(IsHeader).Except(Kept)
               where !_asked.TryGetValue(row.Name, out HashSet<string>? asked) || !asked.Contains(name)
               select $"{row.Name} {name}",
        ];
        Assert.Empty(overlooked);

        // And the other way round: what is not declared would be refused elsewhere, or not be known to be heeded.
        string[] undeclared =
        [
            .. from row in OperationTable.Rows
               where _asked.ContainsKey(row.Name)
               from name in _asked[row.Name].Select(name => name.ToLowerInvariant()).Where(IsHeader)
               where !row.Heeds.Concat(KnownInputs.HeededByAll).Contains(name) && !ReadToRoute.Contains(name)
               select $"{row.Name} {name}",
        ];
        Assert.Empty(undeclared);
    }

    private static bool IsHeader(string name) => name == "range"
        || name.StartsWith("if-", StringComparison.Ordinal)
        || name.StartsWith("content-", StringComparison.Ordinal)
        || name.StartsWith("x-amz-", StringComparison.Ordinal)
        || name.StartsWith("x-minio-", StringComparison.Ordinal);

    private void Watch(HttpContext context)
    {
        IHttpRequestFeature request = context.Features.GetRequiredFeature<IHttpRequestFeature>();
        _last = new WatchedHeaders(request.Headers);
        request.Headers = _last;
    }

    private async Task AskAboutBucketAsync(string bucket)
    {
        await TryAsync("CreateBucket", new RawRequest("PUT", $"/{bucket}-new").WithText("<CreateBucketConfiguration/>"));
        await TryAsync("DeleteBucket", new RawRequest("DELETE", $"/{bucket}-new"));
        await TryAsync("PutBucketAcl", new RawRequest("PUT", $"/{bucket}") { Query = "acl", Headers = [("x-amz-acl", "private")] });
        await TryAsync(
            "PutBucketAcl", new RawRequest("PUT", $"/{bucket}") { Query = "acl", Body = (await _raw.GetAsync($"/{bucket}", "acl")).Body });
        await TryAsync("PutBucketVersioning", new RawRequest("PUT", $"/{bucket}") { Query = "versioning" }.WithText(Versioning));
        await TryAsync("PutBucketTagging", new RawRequest("PUT", $"/{bucket}") { Query = "tagging" }.WithText(Tagging));
        await TryAsync("PutBucketPolicy", new RawRequest("PUT", $"/{bucket}") { Query = "policy" }.WithText(
            $$"""{"Statement":{"Effect":"Deny","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::{{bucket}}/none"} }"""));
        await TryAsync("PutBucketCors", new RawRequest("PUT", $"/{bucket}") { Query = "cors" }.WithText(Cors));
        await TryAsync("PutBucketWebsite", new RawRequest("PUT", $"/{bucket}") { Query = "website" }.WithText(
            "<WebsiteConfiguration><IndexDocument><Suffix>index.html</Suffix></IndexDocument></WebsiteConfiguration>"));
        await TryAsync("PutBucketNotificationConfiguration", new RawRequest("PUT", $"/{bucket}") { Query = "notification" }.WithText(
            "<NotificationConfiguration/>"));
        foreach ((string operation, string query) in new[]
        {
            ("PutBucketAccelerateConfiguration", "accelerate"),
            ("PutBucketLogging", "logging"),
            ("PutBucketRequestPayment", "requestPayment"),
        })
        {
            RawResponse off = await _raw.GetAsync($"/{bucket}", query);
            await TryAsync(operation, new RawRequest("PUT", $"/{bucket}") { Query = query, Body = off.Body });
        }

        // Without a target no rule is taken, but the body is read. Every refusal looks at the conditions.
        RawRequest rules = new RawRequest("PUT", $"/{bucket}") { Query = "replication" }.WithText("<ReplicationConfiguration/>");
        Assert.Equal("InvalidArgument", (await _raw.SendAsync(rules)).Code);
        Take("PutBucketReplication");
        _asked["PutBucketReplication"].ExceptWith(KnownInputs.WriteConditions);
        await TryAsync("PutBucketOwnershipControls", new RawRequest("PUT", $"/{bucket}") { Query = "ownershipControls" }.WithText(
            "<OwnershipControls><Rule><ObjectOwnership>BucketOwnerEnforced</ObjectOwnership></Rule></OwnershipControls>"));
        await TryAsync("PutBucketEncryption", new RawRequest("PUT", $"/{bucket}") { Query = "encryption" }.WithText(
            "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm>"
            + "</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>"));
        await TryAsync("PutBucketLifecycleConfiguration", new RawRequest("PUT", $"/{bucket}") { Query = "lifecycle" }.WithText(
            "<LifecycleConfiguration><Rule><Status>Disabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule>"
            + "</LifecycleConfiguration>"));
        await TryAsync(
            "PutPublicAccessBlock",
            new RawRequest("PUT", $"/{bucket}") { Query = "publicAccessBlock" }.WithText("<PublicAccessBlockConfiguration/>"));
        await TryAsync("DeleteObjects", new RawRequest("POST", $"/{bucket}")
        {
            Query = "delete",
            Headers = [("x-amz-checksum-crc32", "iyIITQ=="), ("x-amz-sdk-checksum-algorithm", "CRC32")],
        }.WithText("<Delete><Object><Key>none</Key></Object></Delete>"));
    }

    // This server has no tables, so a valid request cannot succeed. An invalid document is read in the same way.
    private async Task AskAboutMetadataTablesAsync(string bucket)
    {
        foreach ((string operation, string method, string query) in new[]
        {
            ("CreateBucketMetadataConfiguration", "POST", "metadataConfiguration"),
            ("UpdateBucketMetadataInventoryTableConfiguration", "PUT", "metadataInventoryTable"),
            ("UpdateBucketMetadataJournalTableConfiguration", "PUT", "metadataJournalTable"),
        })
        {
            RawRequest request = new RawRequest(method, $"/{bucket}") { Query = query }.WithText("<Other/>");
            Assert.Equal("MalformedXML", (await _raw.SendAsync(request)).Code);
            Take(operation);
            _asked[operation].ExceptWith(KnownInputs.WriteConditions);
        }
    }

    private async Task AskAboutObjectAsync(string bucket)
    {
        string path = $"/{bucket}/k";
        await TryAsync("PutObject", new RawRequest("PUT", path) { Headers = [("x-amz-tagging", "a=b")] }.WithText("x"));
        await TryAsync("CopyObject", new RawRequest("PUT", path + "-copy") { Headers = [("x-amz-copy-source", path)] });
        await TryAsync("GetObject", new RawRequest("GET", path));
        await TryAsync("HeadObject", new RawRequest("HEAD", path));
        await TryAsync("GetObjectAttributes", new RawRequest("GET", path)
        {
            Query = "attributes",
            Headers = [("x-amz-object-attributes", "ETag")],
        });
        await TryAsync("PutObjectTagging", new RawRequest("PUT", path) { Query = "tagging" }.WithText(Tagging));
        await TryAsync("PutObjectAcl", new RawRequest("PUT", path) { Query = "acl", Headers = [("x-amz-acl", "private")] });
        await TryAsync("PutObjectAcl", new RawRequest("PUT", path) { Query = "acl", Body = (await _raw.GetAsync(path, "acl")).Body });
        await TryAsync("DeleteObject", new RawRequest("DELETE", path + "-copy"));
    }

    private async Task AskAboutUploadAsync(string bucket)
    {
        string path = $"/{bucket}/k";
        await TryAsync("CreateMultipartUpload", new RawRequest("POST", path) { Query = "uploads" });
        RawUpload upload = await RawUpload.BeginAsync(_raw, path);
        await upload.PutAsync(1, "x"u8.ToArray());
        Take("UploadPart");
        await upload.PutAsync(1, [], ("x-amz-copy-source", path));
        Take("UploadPartCopy");
        await upload.PutAsync(1, "x"u8.ToArray());
        Assert.Equal(200, (await upload.CompleteAsync()).Status);
        Take("CompleteMultipartUpload");
    }

    // The right to bypass a retention is only asked for where there is one.
    private async Task AskAboutLocksAsync(string bucket)
    {
        await TryAsync("PutObjectLockConfiguration", new RawRequest("PUT", $"/{bucket}") { Query = "object-lock" }.WithText(
            "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>GOVERNANCE</Mode>"
            + "<Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>"));
        string path = $"/{bucket}/locked";
        string first = (await _raw.PutAsync(path, "x")).Header("x-amz-version-id")!;
        string second = (await _raw.PutAsync(path, "x")).Header("x-amz-version-id")!;
        (string, string)[] bypass = [("x-amz-bypass-governance-retention", "true")];
        await TryAsync(
            "PutObjectLegalHold",
            new RawRequest("PUT", path) { Query = "legal-hold" }.WithText("<LegalHold><Status>OFF</Status></LegalHold>"));
        await TryAsync("DeleteObject", new RawRequest("DELETE", path) { Query = "versionId=" + first, Headers = bypass });
        await TryAsync(
            "PutObjectRetention", new RawRequest("PUT", path) { Query = "retention", Headers = bypass }.WithText("<Retention/>"));
        await TryAsync("PutObject", new RawRequest("PUT", path).WithText("x"));
        string third = (await _raw.PutAsync(path, "x")).Header("x-amz-version-id")!;
        string document = $"<Delete><Object><Key>locked</Key><VersionId>{second}</VersionId></Object>"
            + $"<Object><Key>locked</Key><VersionId>{third}</VersionId></Object></Delete>";
        string checksum = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(document)));
        await TryAsync(
            "DeleteObjects",
            new RawRequest("POST", $"/{bucket}")
            {
                Query = "delete",
                Headers = [("x-amz-checksum-sha256", checksum), .. bypass],
            }.WithText(document));
    }

    private async Task TryAsync(string operation, RawRequest request)
    {
        RawResponse got = await _raw.SendAsync(request);
        Assert.True(got.Status is 200 or 204, $"{operation}: {got.Status} {got.Text}");
        Take(operation);
    }

    private void Take(string operation)
    {
        if (!_asked.TryGetValue(operation, out HashSet<string>? asked))
        {
            _asked[operation] = asked = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        }

        asked.UnionWith(_last!.Asked);
    }
}
