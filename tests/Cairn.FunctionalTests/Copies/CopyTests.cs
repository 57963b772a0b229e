using System.Security.Cryptography;
using System.Xml.Linq;
using Cairn.FunctionalTests.Hosting;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Copies;

/// <summary>Method: raw copy requests, because the spelling of the source is half of what goes wrong.</summary>
public sealed class CopyTests(S3Server server)
{
    private static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";

    // C2 68.
    [Theory]
    [InlineData("/{0}/a%20b%2Bc%3F%C3%A9", 200)]
    [InlineData("{0}/a%20b%2Bc%3F%C3%A9", 200)]
    [InlineData("{0}/a b%2Bc%3Fé", 200)]
    [InlineData("{0}%2Fa+b%2Bc%3F%C3%A9", 200)]
    [InlineData("{0}/a%20b+c%3F%C3%A9", 404)]
    [InlineData("{0}", 400)]
    [InlineData("{0}/", 400)]
    [InlineData("/", 400)]
    [InlineData("", 400)]
    [InlineData("{0}/%ff", 400)]
    [InlineData("{0}/k?versionId=garbage", 400)]
    public async Task Source_is_decoded_once(string format, int status)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/a%20b%2Bc%3F%C3%A9", "source");
        RawResponse copy = await CopyAsync(bucket, "copy", format.Replace("{0}", bucket, StringComparison.Ordinal));
        Assert.Equal(status, copy.Status);
        if (status == 200)
        {
            Assert.Equal("source", (await server.Raw.GetAsync($"/{bucket}/copy")).Text);
            Assert.NotNull(copy.Xml.Element(S3 + "ETag"));
            Assert.NotNull(copy.Xml.Element(S3 + "LastModified"));
        }
    }

    // C2 69.
    [Fact]
    public async Task Directives_are_independent()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync(
            $"/{bucket}/k", "x", ("x-amz-meta-a", "1"), ("Content-Type", "text/one"), ("x-amz-tagging", "t=1"));
        await CopyAsync(bucket, "kept", $"{bucket}/k", ("x-amz-meta-b", "2"), ("x-amz-tagging", "t=2"));
        RawResponse kept = await server.Raw.GetAsync($"/{bucket}/kept");
        Assert.Equal(("1", null, "text/one"), (kept.Header("x-amz-meta-a"), kept.Header("x-amz-meta-b"), kept.Header("Content-Type")));
        Assert.Contains("<Value>1</Value>", (await server.Raw.GetAsync($"/{bucket}/kept", "tagging")).Text, StringComparison.Ordinal);
        await CopyAsync(
            bucket,
            "replaced",
            $"{bucket}/k",
            ("x-amz-metadata-directive", "REPLACE"),
            ("x-amz-tagging-directive", "REPLACE"),
            ("x-amz-meta-b", "2"),
            ("x-amz-tagging", "t=2"));
        RawResponse replaced = await server.Raw.GetAsync($"/{bucket}/replaced");
        Assert.Equal(
            (null, "2", "binary/octet-stream"),
            (replaced.Header("x-amz-meta-a"), replaced.Header("x-amz-meta-b"), replaced.Header("Content-Type")));
        Assert.Contains("<Value>2</Value>", (await server.Raw.GetAsync($"/{bucket}/replaced", "tagging")).Text, StringComparison.Ordinal);
        RawResponse unknown = await CopyAsync(bucket, "u", $"{bucket}/k", ("x-amz-metadata-directive", "MERGE"));
        Assert.Equal((400, "InvalidArgument"), (unknown.Status, unknown.Code));
    }

    // C2 69.
    [Fact]
    public async Task Copy_onto_itself_must_change_something()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x", ("x-amz-meta-a", "1"));
        RawResponse nothing = await CopyAsync(bucket, "k", $"{bucket}/k");
        Assert.Equal((400, "InvalidRequest"), (nothing.Status, nothing.Code));
        RawResponse metadata = await CopyAsync(
            bucket, "k", $"{bucket}/k", ("x-amz-metadata-directive", "REPLACE"), ("x-amz-meta-a", "2"));
        Assert.Equal(200, metadata.Status);
        RawResponse got = await server.Raw.GetAsync($"/{bucket}/k");
        Assert.Equal(("x", "2"), (got.Text, got.Header("x-amz-meta-a")));
    }

    // Clients renew an object's date by naming the storage class that it has.
    [Theory]
    [InlineData("x-amz-storage-class", "STANDARD")]
    [InlineData("x-amz-website-redirect-location", "/other")]
    [InlineData("x-amz-checksum-algorithm", "CRC32")]
    public async Task Copy_onto_itself_may_name_any_attribute(string name, string value)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x", ("x-amz-meta-a", "1"));
        Assert.Equal(200, (await CopyAsync(bucket, "k", $"{bucket}/k", (name, value))).Status);
        RawResponse got = await server.Raw.GetAsync($"/{bucket}/k");
        Assert.Equal(("x", "1"), (got.Text, got.Header("x-amz-meta-a")));
    }

    [Theory]
    [InlineData("copy", null)]
    [InlineData("copy", "/new")]
    [InlineData("k", "/new")]
    public async Task Redirect_location_is_the_requests_and_never_the_sources(string key, string? location)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync(
            $"/{bucket}/k", "x", ("x-amz-meta-a", "1"), ("x-amz-website-redirect-location", "/old"));
        (string, string)[] headers = location is null ? [] : [("x-amz-website-redirect-location", location)];
        Assert.Equal(200, (await CopyAsync(bucket, key, $"{bucket}/k", headers)).Status);
        RawResponse got = await server.Raw.GetAsync($"/{bucket}/{key}");
        Assert.Equal(("1", location), (got.Header("x-amz-meta-a"), got.Header("x-amz-website-redirect-location")));
    }

    // C2 70: a copy has no 304.
    [Theory]
    [InlineData("x-amz-copy-source-if-match", "{0}", 200)]
    [InlineData("x-amz-copy-source-if-match", "x", 412)]
    [InlineData("x-amz-copy-source-if-none-match", "{0}", 412)]
    [InlineData("x-amz-copy-source-if-none-match", "x", 200)]
    [InlineData("x-amz-copy-source-if-modified-since", "{1}", 412)]
    [InlineData("x-amz-copy-source-if-modified-since", "Fri, 01 Jan 2100 00:00:00 GMT", 200)]
    [InlineData("x-amz-copy-source-if-unmodified-since", "Sat, 01 Jan 2000 00:00:00 GMT", 412)]
    public async Task Source_condition_decides(string name, string format, int status)
    {
        string bucket = await server.NewBucketAsync();
        RawResponse source = await PutAndGetAsync(bucket);
        string value = format
            .Replace("{0}", source.Header("ETag"), StringComparison.Ordinal)
            .Replace("{1}", source.Header("Last-Modified"), StringComparison.Ordinal);
        RawResponse copy = await CopyAsync(bucket, "copy", $"{bucket}/k", (name, value));
        Assert.Equal(status, copy.Status);
    }

    // Not the destination, which is what the request's address names.
    [Theory]
    [InlineData("{0}", "none", "", 404, "NoSuchKey")]
    [InlineData("{0}", "none", "?versionId=00000000000000000000000000000001", 404, "NoSuchVersion")]
    [InlineData("no-such-bucket", "none", "", 404, "NoSuchBucket")]
    public async Task Missing_source_is_named(string format, string key, string version, int status, string code)
    {
        string bucket = await server.NewBucketAsync();
        string source = format.Replace("{0}", bucket, StringComparison.Ordinal);
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/copy");
        RawResponse[] answers =
        [
            await CopyAsync(bucket, "copy", $"{source}/{key}{version}"),
            await upload.PutAsync(1, [], ("x-amz-copy-source", $"{source}/{key}{version}")),
        ];
        foreach (RawResponse answer in answers)
        {
            Assert.Equal((status, code), (answer.Status, answer.Code));
            Assert.Equal(source, Assert.Single(answer.Xml.Elements("BucketName")).Value);
            Assert.Equal(key, Assert.Single(answer.Xml.Elements("Key")).Value);
            Assert.Equal($"/{source}/{key}", Assert.Single(answer.Xml.Elements("Resource")).Value);
        }
    }

    [Fact]
    public async Task Missing_destination_of_a_condition_is_not_taken_for_the_source()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        RawResponse copy = await CopyAsync(bucket, "none", $"{bucket}/k", ("If-Match", "*"));
        Assert.Equal((404, "NoSuchKey"), (copy.Status, copy.Code));
        Assert.Equal("none", copy.Xml.Element("Key")!.Value);
    }

    [Theory]
    [InlineData("{0}/%zz", 400, "InvalidArgument", "Invalid copy source encoding")]
    [InlineData("Bad_Name/k", 400, "InvalidArgument", "Invalid copy source bucket name")]
    [InlineData("{0}/k?versionId=", 400, "InvalidArgument", "Invalid version id specified")]
    [InlineData("arn:aws:s3:us-east-1:000000000000:accesspoint/reports/object/k", 501, "NotImplemented", "Access points")]
    [InlineData("arn%3Aaws%3As3%3A%3A%3A{0}%2Fk", 501, "NotImplemented", "Access points")]
    public async Task Source_that_cannot_be_is_told_with_its_reason(string format, int status, string code, string message)
    {
        string bucket = await server.NewBucketAsync();
        string source = format.Replace("{0}", bucket, StringComparison.Ordinal);
        RawResponse copy = await CopyAsync(bucket, "copy", source);
        Assert.Equal((status, code), (copy.Status, copy.Code));
        Assert.StartsWith(message, copy.Xml.Element("Message")!.Value, StringComparison.Ordinal);
        Assert.Equal(
            ("x-amz-copy-source", source),
            (copy.Xml.Element("ArgumentName")!.Value, copy.Xml.Element("ArgumentValue")!.Value));
    }

    [Theory]
    [InlineData("if-match", "x", "x-amz-copy-source-If-Match")]
    [InlineData("if-none-match", "*", "x-amz-copy-source-If-None-Match")]
    [InlineData("if-unmodified-since", "Sat, 01 Jan 2000 00:00:00 GMT", "x-amz-copy-source-If-Unmodified-Since")]
    public async Task Failed_condition_is_named(string name, string value, string condition)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        RawResponse copy = await CopyAsync(bucket, "copy", $"{bucket}/k", ("x-amz-copy-source-" + name, value));
        Assert.Equal((412, condition), (copy.Status, copy.Xml.Element("Condition")?.Value));
    }

    // C2 69.
    [Theory]
    [InlineData("Range")]
    [InlineData("x-amz-copy-source-range")]
    public async Task Range_of_a_whole_copy_is_refused(string header)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "xy");
        Assert.Equal(400, (await CopyAsync(bucket, "copy", $"{bucket}/k", (header, "bytes=0-0"))).Status);
        Assert.Equal(404, (await server.Raw.GetAsync($"/{bucket}/copy")).Status);
    }

    [Fact]
    public async Task Version_of_the_source_can_be_named()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "versioning" }
            .WithText("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"));
        string first = (await server.Raw.PutAsync($"/{bucket}/k", "1")).Header("x-amz-version-id")!;
        await server.Raw.PutAsync($"/{bucket}/k", "2");
        RawResponse copy = await CopyAsync(bucket, "copy", $"{bucket}/k?versionId={first}");
        Assert.Equal(first, copy.Header("x-amz-copy-source-version-id"));
        Assert.Equal("1", (await server.Raw.GetAsync($"/{bucket}/copy")).Text);
    }

    [Theory]
    [InlineData("Suspended")]
    [InlineData("Enabled")]
    public async Task Copy_of_a_source_that_others_overwrite_succeeds(string versioning)
    {
        string bucket = await NewBucketAsync(versioning);
        await server.Raw.PutAsync($"/{bucket}/k", "first");
        await BesideWritersAsync(
            async () =>
            {
                RawResponse copy = await CopyAsync(bucket, "copy", $"{bucket}/k");
                Assert.Equal((200, null), (copy.Status, copy.Code));
                string version = copy.Header("x-amz-copy-source-version-id")!;
                RawResponse source = await server.Raw.GetAsync($"/{bucket}/k", "versionId=" + version);
                Assert.True(version == "null" || source.Text == (await server.Raw.GetAsync($"/{bucket}/copy")).Text);
            },
            number => server.Raw.PutAsync($"/{bucket}/k", $"{number}"));
    }

    [Theory]
    [InlineData("Suspended")]
    [InlineData("Enabled")]
    public async Task Copy_of_a_source_that_comes_and_goes_is_never_a_conflict(string versioning)
    {
        string bucket = await NewBucketAsync(versioning);
        string etag = (await server.Raw.PutAsync($"/{bucket}/k", "wanted")).Header("ETag")!;
        await BesideWritersAsync(
            async () =>
            {
                RawResponse copy = await CopyAsync(bucket, "copy", $"{bucket}/k", ("x-amz-copy-source-if-match", etag));
                Assert.Contains(
                    (copy.Status, copy.Code),
                    ((int, string?)[])[(200, null), (404, "NoSuchKey"), (412, "PreconditionFailed")]);
            },
            number => (number % 4) switch
            {
                0 => server.Raw.SendAsync(new RawRequest("DELETE", $"/{bucket}/k")),
                1 => server.Raw.PutAsync($"/{bucket}/k", "other"),
                _ => server.Raw.PutAsync($"/{bucket}/k", "wanted"),
            });
    }

    private async Task<string> NewBucketAsync(string versioning)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "versioning" }
            .WithText($"<VersioningConfiguration><Status>{versioning}</Status></VersioningConfiguration>"));
        return bucket;
    }

    // Three clients change the source without a pause, so that many of the copies find it changed under them.
    private static async Task BesideWritersAsync(Func<Task> copyAsync, Func<int, Task> writeAsync)
    {
        Task copying = CopyOftenAsync();
        await Task.WhenAll([copying, .. Enumerable.Range(0, 3).Select(WriteAsync)]);

        async Task CopyOftenAsync()
        {
            for (int number = 0; number < 50; number++)
            {
                await copyAsync();
            }
        }

        async Task WriteAsync(int writer)
        {
            for (int number = writer; !copying.IsCompleted; number++)
            {
                await writeAsync(number);
            }
        }
    }

    // C2 72 by way of UploadPartCopy.
    [Theory]
    [InlineData("bytes=0-4", 200, "01234")]
    [InlineData("bytes=5-9", 200, "56789")]
    [InlineData("", 200, "0123456789")]
    [InlineData("bytes=9-9", 200, "9")]
    public async Task Part_copies_a_range(string range, int status, string body)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "0123456789");
        string upload = (await server.Raw.SendAsync(new RawRequest("POST", $"/{bucket}/copy") { Query = "uploads" }))
            .Xml.Element(S3 + "UploadId")!.Value;
        (string, string)[] headers = [("x-amz-copy-source", $"/{bucket}/k")];
        RawResponse part = await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}/copy")
        {
            Query = $"partNumber=1&uploadId={upload}",
            Headers = range.Length > 0 ? [.. headers, ("x-amz-copy-source-range", range)] : headers,
        });
        Assert.Equal(status, part.Status);
        string etag = part.Xml.Element(S3 + "ETag")!.Value;
        Assert.Equal($"\"{Convert.ToHexStringLower(MD5.HashData(System.Text.Encoding.ASCII.GetBytes(body)))}\"", etag);
        await server.Raw.SendAsync(new RawRequest("POST", $"/{bucket}/copy") { Query = "uploadId=" + upload }
            .WithText($"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag></Part></CompleteMultipartUpload>"));
        Assert.Equal(body, (await server.Raw.GetAsync($"/{bucket}/copy")).Text);
    }

    // What is wrong with the form, and what with the source's size, are two different answers.
    [Theory]
    [InlineData("bytes=5-", "InvalidArgument", "must be of the form")]
    [InlineData("bytes=-5", "InvalidArgument", "must be of the form")]
    [InlineData("bytes=5-2", "InvalidArgument", "must be of the form")]
    [InlineData("bytes=1-2,4-5", "InvalidArgument", "must be of the form")]
    [InlineData("5-9", "InvalidArgument", "must be of the form")]
    [InlineData("bytes=5-10", "InvalidArgument", "not valid for source object of size: 10")]
    [InlineData("bytes=0-99999999999999999999", "InvalidArgument", "not valid for source object of size: 10")]
    [InlineData("bytes=10-10", "InvalidRequest", "invalid for the source object size")]
    [InlineData("bytes=100-200", "InvalidRequest", "invalid for the source object size")]
    public async Task Range_that_does_not_fit_is_told_with_its_reason(string range, string code, string reason)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "0123456789");
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/copy");
        RawResponse part = await upload.PutAsync(
            1, [], ("x-amz-copy-source", $"/{bucket}/k"), ("x-amz-copy-source-range", range));
        Assert.Equal((400, code), (part.Status, part.Code));
        Assert.Contains(reason, part.Xml.Element("Message")!.Value, StringComparison.Ordinal);
        Assert.Equal(range, part.Xml.Element("ArgumentValue")!.Value);
    }

    // C2 71: white space first, the document after it.
    [Fact]
    public async Task Slow_copy_keeps_its_client_with_white_space()
    {
        Uri address = await server.StartAsync(new S3Options { KeepAliveInterval = TimeSpan.FromMilliseconds(1) });
        var raw = new RawS3(address, server.Signer);
        string bucket = await server.NewBucketAsync();
        byte[] body = new byte[16 << 20];
        await raw.SendAsync(new RawRequest("PUT", $"/{bucket}/k") { Body = body });
        RawResponse copy = await raw.SendAsync(new RawRequest("PUT", $"/{bucket}/copy")
        {
            Headers = [("x-amz-copy-source", $"/{bucket}/k"), ("x-amz-checksum-algorithm", "SHA256")],
        });
        Assert.Equal(200, copy.Status);
        Assert.Equal("CopyObjectResult", copy.Xml.Name.LocalName);
        Assert.Matches("\\?>\\s+<CopyObjectResult", copy.Text);
    }

    private async Task<RawResponse> PutAndGetAsync(string bucket)
    {
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        return await server.Raw.GetAsync($"/{bucket}/k");
    }

    private Task<RawResponse> CopyAsync(
        string bucket, string key, string source, params (string Name, string Value)[] headers) =>
        server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}/{key}")
        {
            Headers = [("x-amz-copy-source", source), .. headers],
        });

    // C2 67.
    [Fact]
    public async Task Empty_object_is_copied_whole_and_as_a_part()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "");
        Assert.Equal(200, (await CopyAsync(bucket, "copy", $"{bucket}/k")).Status);
        Assert.Equal("0", (await server.Raw.GetAsync($"/{bucket}/copy")).Header("Content-Length"));
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/parts");
        RawResponse part = await upload.PutAsync(1, [], ("x-amz-copy-source", $"{bucket}/k"));
        Assert.Equal("\"d41d8cd98f00b204e9800998ecf8427e\"", part.Xml.Element(S3 + "ETag")!.Value);
    }

    // C2 70: as with reads, the stronger of two conditions alone decides.
    [Theory]
    [InlineData("if-match", "{0}", "if-unmodified-since", "Sat, 01 Jan 2000 00:00:00 GMT", 200)]
    [InlineData("if-none-match", "{0}", "if-modified-since", "Sat, 01 Jan 2000 00:00:00 GMT", 412)]
    [InlineData("if-none-match", "x", "if-modified-since", "{1}", 200)]
    public async Task Entity_tag_of_the_source_beats_its_date(
        string name, string format, string otherName, string other, int status)
    {
        string bucket = await server.NewBucketAsync();
        RawResponse source = await PutAndGetAsync(bucket);
        RawResponse copy = await CopyAsync(
            bucket,
            "copy",
            $"{bucket}/k",
            ("x-amz-copy-source-" + name, format.Replace("{0}", source.Header("ETag"), StringComparison.Ordinal)),
            ("x-amz-copy-source-" + otherName, other.Replace("{1}", source.Header("Last-Modified"), StringComparison.Ordinal)));
        Assert.Equal(status, copy.Status);
    }

    // C2 61: a copy is a write.
    [Theory]
    [InlineData("there", "If-None-Match", "*", 412)]
    [InlineData("there", "If-Match", "\"x\"", 412)]
    [InlineData("there", "If-Match", "*", 200)]
    [InlineData("none", "If-None-Match", "*", 200)]
    [InlineData("none", "If-Match", "*", 404)]
    [InlineData("there", "If-None-Match", "\"x\"", 501)]
    public async Task Condition_of_the_destination_decides(string key, string name, string value, int status)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "new");
        await server.Raw.PutAsync($"/{bucket}/there", "old");
        Assert.Equal(status, (await CopyAsync(bucket, key, $"{bucket}/k", (name, value))).Status);
        string expected = status == 200 ? "new" : "old";
        Assert.Equal(key == "none" && status != 200 ? 404 : 200, (await server.Raw.GetAsync($"/{bucket}/{key}")).Status);
        Assert.Equal(key == "there" ? expected : "old", (await server.Raw.GetAsync($"/{bucket}/there")).Text);
    }

    // C2 47, for the source.
    [Fact]
    public async Task Expected_owner_of_the_source_must_be_its_owner()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        RawResponse copy = await CopyAsync(
            bucket, "copy", $"{bucket}/k", ("x-amz-source-expected-bucket-owner", "111122223333"));
        Assert.Equal((403, "AccessDenied"), (copy.Status, copy.Code));
    }

    // D2 22: whoever sends a key without TLS has given it to everybody on the way.
    [Theory]
    [InlineData("x-amz-copy-source-server-side-encryption-customer-algorithm")]
    [InlineData("x-amz-server-side-encryption-customer-algorithm")]
    public async Task Keys_of_clients_are_refused_without_tls(string header)
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "x");
        Assert.Equal(400, (await CopyAsync(bucket, "copy", $"{bucket}/k", (header, "AES256"))).Status);
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/copy");
        RawResponse part = await upload.PutAsync(1, [], ("x-amz-copy-source", $"{bucket}/k"), (header, "AES256"));
        Assert.Equal((400, "InvalidRequest"), (part.Status, part.Code));
    }

    // C2 54: a copy is one piece, and its checksum covers its bytes.
    [Fact]
    public async Task Copy_of_parts_has_the_checksum_of_its_bytes()
    {
        string bucket = await server.NewBucketAsync();
        string sum = Convert.ToBase64String(SHA256.HashData("x"u8));
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/k", ("x-amz-checksum-algorithm", "SHA256"));
        await upload.PutAsync(1, "x"u8.ToArray(), ("x-amz-checksum-sha256", sum));
        await upload.CompleteAsync();
        RawResponse copy = await CopyAsync(bucket, "copy", $"{bucket}/k");
        Assert.Equal(
            (sum, "FULL_OBJECT"),
            (copy.Xml.Element(S3 + "ChecksumSHA256")!.Value, copy.Xml.Element(S3 + "ChecksumType")!.Value));
        Assert.Equal("\"9dd4e461268c8034f5c8564e155c67a6\"", copy.Xml.Element(S3 + "ETag")!.Value);
    }

    // C2 69: an old version may be put above its successors without any change.
    [Fact]
    public async Task Old_version_is_restored_by_a_copy_onto_its_key()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "versioning" }
            .WithText("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"));
        string old = (await server.Raw.PutAsync($"/{bucket}/k", "old")).Header("x-amz-version-id")!;
        await server.Raw.PutAsync($"/{bucket}/k", "new");
        string marker = (await server.Raw.SendAsync(new RawRequest("DELETE", $"/{bucket}/k"))).Header("x-amz-version-id")!;
        Assert.Equal((404, "NoSuchKey"), StatusOf(await CopyAsync(bucket, "k", $"{bucket}/k")));
        Assert.Equal((400, "InvalidRequest"), StatusOf(await CopyAsync(bucket, "k", $"{bucket}/k?versionId={marker}")));
        RawResponse copy = await CopyAsync(bucket, "k", $"{bucket}/k?versionId={old}");
        Assert.Equal((200, old), (copy.Status, copy.Header("x-amz-copy-source-version-id")));
        Assert.Equal("old", (await server.Raw.GetAsync($"/{bucket}/k")).Text);

        static (int Status, string? Code) StatusOf(RawResponse response) => (response.Status, response.Code);
    }
}
