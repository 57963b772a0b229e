using System.Security.Cryptography;
using System.Xml.Linq;
using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Multipart;

/// <summary>Method: what a completion says about the object it expects, right and wrong; and how it is told late.</summary>
public sealed class CompletionTests(S3Server server)
{
    private static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";

    // C2 54: the header is about the object that is to be, not about the document that asks for it.
    [Theory]
    [InlineData("{0}-1", "COMPOSITE", 200, null)]
    [InlineData("{0}-1", null, 200, null)]
    [InlineData("{0}", null, 200, null)]
    [InlineData("{0}-2", "COMPOSITE", 400, "BadDigest")]
    [InlineData("{0}-", "COMPOSITE", 400, "BadDigest")]
    [InlineData("{1}-1", "COMPOSITE", 400, "BadDigest")]
    [InlineData("{0}-1", "FULL_OBJECT", 400, "InvalidRequest")]
    [InlineData("nonsense-1", "COMPOSITE", 400, "InvalidRequest")]
    public async Task Expected_checksum_of_checksums_is_verified(string format, string? type, int status, string? code)
    {
        string bucket = await server.NewBucketAsync();
        byte[] part = SHA256.HashData("x"u8);
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/k", ("x-amz-checksum-algorithm", "SHA256"));
        await upload.PutAsync(1, "x"u8.ToArray(), ("x-amz-checksum-sha256", Convert.ToBase64String(part)));
        string expected = format
            .Replace("{0}", Convert.ToBase64String(SHA256.HashData(part)), StringComparison.Ordinal)
            .Replace("{1}", Convert.ToBase64String(part), StringComparison.Ordinal);
        (string, string)[] headers = [("x-amz-checksum-sha256", expected)];
        RawResponse done = await upload.CompleteAsync(type is null ? headers : [.. headers, ("x-amz-checksum-type", type)]);
        Assert.Equal((status, code), (done.Status, done.Code));
        if (status == 200)
        {
            Assert.Equal(
                Convert.ToBase64String(SHA256.HashData(part)) + "-1", done.Xml.Element(S3 + "ChecksumSHA256")!.Value);
        }
    }

    // Clients put a checksum of their choice there; only the one that is kept can be compared.
    [Theory]
    [InlineData("x-amz-checksum-crc32", "AAAAAA==", 200)]
    [InlineData("x-amz-checksum-crc32", "AAAAAA==-7", 200)]
    [InlineData("x-amz-checksum-crc32c", "AAAAAA==", 200)]
    [InlineData("x-amz-checksum-crc64nvme", "{0}", 200)]
    [InlineData("x-amz-checksum-crc64nvme", "AAAAAAAAAAA=", 400)]
    public async Task Checksum_that_the_upload_does_not_keep_is_ignored(string name, string format, int status)
    {
        string bucket = await server.NewBucketAsync();
        string kept = (await server.Raw.PutAsync($"/{bucket}/k", "x")).Header("x-amz-checksum-crc64nvme")!;
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/k");
        await upload.PutAsync(1, "x"u8.ToArray());
        (string, string) header = (name, format.Replace("{0}", kept, StringComparison.Ordinal));
        RawResponse done = await upload.CompleteAsync(header);
        Assert.Equal((status, status == 200 ? null : "BadDigest"), (done.Status, done.Code));
        if (status == 200)
        {
            Assert.Equal(done.Text, (await upload.CompleteAsync(header)).Text);
        }
    }

    // An upload that announced no algorithm has no type, and keeps no part's checksum but CRC64NVME.
    [Theory]
    [InlineData(null, "FULL_OBJECT", "null")]
    [InlineData(null, "COMPOSITE", "null")]
    [InlineData("CRC32", "full_object", "COMPOSITE")]
    [InlineData("CRC64NVME", "COMPOSITE", "FULL_OBJECT")]
    public async Task Type_that_the_upload_does_not_have_is_refused(string? algorithm, string type, string mode)
    {
        string bucket = await server.NewBucketAsync();
        RawUpload upload = await RawUpload.BeginAsync(
            server.Raw, $"/{bucket}/k", algorithm is null ? [] : [("x-amz-checksum-algorithm", algorithm)]);
        await upload.PutAsync(1, "x"u8.ToArray(), algorithm == "CRC32" ? [("x-amz-checksum-crc32", "jNwWgw==")] : []);
        RawResponse done = await upload.CompleteAsync(("x-amz-checksum-type", type));
        Assert.Equal((400, "InvalidRequest"), (done.Status, done.Code));
        Assert.Contains($"created using the {mode} checksum mode", done.Text, StringComparison.Ordinal);
        Assert.Equal(200, (await upload.CompleteAsync()).Status);
    }

    [Theory]
    [InlineData("CRC32", "ChecksumCRC32", "jNwWgw==", 200, null)]
    [InlineData("CRC32", "ChecksumCRC32", "AAAAAA==", 400, "InvalidPart")]
    [InlineData("CRC32", "ChecksumSHA256", "LXEWQrcmsEQBYnyp+6wy9chTD7GQPMTbAiWHF5IaSIE=", 400, "BadDigest")]
    [InlineData(null, "ChecksumSHA256", "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=", 400, "InvalidPart")]
    [InlineData(null, "ChecksumCRC32", "jNwWgw==", 400, "InvalidPart")]
    [InlineData(null, "ChecksumCRC64NVME", "AAAAAAAAAAA=", 400, "InvalidPart")]
    public async Task Checksum_of_a_part_is_compared_or_refused(
        string? algorithm, string element, string value, int status, string? code)
    {
        string bucket = await server.NewBucketAsync();
        RawUpload upload = await RawUpload.BeginAsync(
            server.Raw, $"/{bucket}/k", algorithm is null ? [] : [("x-amz-checksum-algorithm", algorithm)]);
        string etag = (await upload.PutAsync(1, "x"u8.ToArray(), ("x-amz-checksum-crc32", "jNwWgw=="))).Header("ETag")!;
        RawResponse done = await server.Raw.SendAsync(new RawRequest("POST", $"/{bucket}/k") { Query = "uploadId=" + upload.Id }
            .WithText(
                $"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag>"
                + $"<{element}>{value}</{element}></Part></CompleteMultipartUpload>"));
        Assert.Equal((status, code), (done.Status, done.Code));
        if (status != 200)
        {
            Assert.Equal("1", done.Xml.Element("PartNumber")!.Value);
        }
    }

    // AWS's client repeats what it was told of each part.
    [Fact]
    public async Task Part_is_completed_with_all_that_its_answer_said()
    {
        string bucket = await server.NewBucketAsync();
        string id = (await server.Client.InitiateMultipartUploadAsync(bucket, "k")).UploadId;
        UploadPartResponse part = await server.Client.UploadPartAsync(new UploadPartRequest
        {
            BucketName = bucket,
            Key = "k",
            UploadId = id,
            PartNumber = 1,
            InputStream = new MemoryStream("x"u8.ToArray()),
        });
        var request = new CompleteMultipartUploadRequest { BucketName = bucket, Key = "k", UploadId = id };
        request.AddPartETags(part);
        Assert.Equal(200, (int)(await server.Client.CompleteMultipartUploadAsync(request)).HttpStatusCode);
    }

    [Fact]
    public async Task Error_names_the_part_or_the_claim_that_is_to_blame()
    {
        string bucket = await server.NewBucketAsync();
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/k");
        string small = (await upload.PutAsync(1, "small"u8.ToArray())).Header("ETag")!.Trim('"');
        string last = (await upload.PutAsync(3, "last"u8.ToArray())).Header("ETag")!.Trim('"');

        await AssertRefusedAsync(
            "EntityTooSmall", [(1, small), (3, last)],
            ("PartNumber", "1"), ("ETag", small), ("ProposedSize", "5"), ("MinSizeAllowed", "5242880"));
        await AssertRefusedAsync("InvalidPart", [(2, last)], ("PartNumber", "2"), ("ETag", last), ("UploadId", upload.Id));
        await AssertRefusedAsync("InvalidPart", [(1, last)], ("PartNumber", "1"), ("ETag", last), ("UploadId", upload.Id));
        await AssertRefusedAsync("InvalidPartOrder", [(3, last), (1, small)], ("UploadId", upload.Id));
        RawResponse size = await upload.CompleteAsync(("x-amz-mp-object-size", "8"));
        Assert.Equal("EntityTooSmall", size.Code);

        async Task AssertRefusedAsync(
            string code, (int Number, string ETag)[] parts, params (string Name, string Value)[] elements)
        {
            string list = string.Concat(
                parts.Select(part => $"<Part><PartNumber>{part.Number}</PartNumber><ETag>{part.ETag}</ETag></Part>"));
            RawResponse got = await server.Raw.SendAsync(
                new RawRequest("POST", $"/{bucket}/k") { Query = "uploadId=" + upload.Id }
                    .WithText($"<CompleteMultipartUpload>{list}</CompleteMultipartUpload>"));
            Assert.Equal((400, code), (got.Status, got.Code));
            Assert.Equal(elements, elements.Select(element => (element.Name, got.Xml.Element(element.Name)?.Value ?? "")));
        }
    }

    [Fact]
    public async Task Size_and_checksum_of_the_object_are_told_apart()
    {
        string bucket = await server.NewBucketAsync();
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/k");
        await upload.PutAsync(1, "x"u8.ToArray());
        RawResponse size = await upload.CompleteAsync(("x-amz-mp-object-size", "2"));
        Assert.Equal("InvalidRequest", size.Code);
        Assert.Contains("value 2 does not match what was computed: 1", size.Text, StringComparison.Ordinal);
        RawResponse checksum = await upload.CompleteAsync(("x-amz-checksum-crc64nvme", "AAAAAAAAAAA="));
        Assert.Equal("BadDigest", checksum.Code);
        Assert.Contains("The crc64nvme you specified", checksum.Text, StringComparison.Ordinal);
    }

    // C2 54: what a part must bring follows from what the upload announced.
    [Theory]
    [InlineData("SHA256", null, null, 400)]
    [InlineData("SHA256", "x-amz-checksum-crc32", "jNwWgw==", 400)]
    [InlineData("CRC32", "x-amz-checksum-crc32", "jNwWgw==", 200)]
    [InlineData("CRC64NVME", null, null, 200)]
    public async Task Part_must_bring_the_announced_checksum(string algorithm, string? name, string? value, int status)
    {
        string bucket = await server.NewBucketAsync();
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/k", ("x-amz-checksum-algorithm", algorithm));
        RawResponse part = await upload.PutAsync(1, "x"u8.ToArray(), name is null ? [] : [(name, value!)]);
        Assert.Equal((status, status == 200 ? null : "InvalidRequest"), (part.Status, part.Code));
    }

    // C2 71: after white space it is too late for another status; the document says what happened.
    [Fact]
    [Trait("drives", "files")] // A memory drive fails this request without ever waiting.
    public async Task Failure_after_white_space_is_in_the_document()
    {
        Uri address = await server.StartAsync(new S3Options { KeepAliveInterval = TimeSpan.Zero });
        var raw = new RawS3(address, server.Signer);
        string bucket = await server.NewBucketAsync();
        await raw.PutAsync($"/{bucket}/k", "there");
        RawUpload upload = await RawUpload.BeginAsync(raw, $"/{bucket}/k");
        await upload.PutAsync(1, "x"u8.ToArray());
        Assert.Equal(204, (await raw.SendAsync(new RawRequest("DELETE", $"/{bucket}/k") { Query = $"uploadId={upload.Id}" })).Status);
        RawResponse refused;
        int attempts = 0;
        do
        {
            // The store looks for an earlier completion, which now and then takes less than no time at all.
            refused = await upload.CompleteAsync();
            Assert.Equal(("Error", "NoSuchUpload"), (refused.Xml.Name.LocalName, refused.Code));
        }
        while (refused.Status == 404 && ++attempts < 1000);
        Assert.Equal(200, refused.Status);
        Assert.Equal("there", (await raw.GetAsync($"/{bucket}/k")).Text);
    }

    // C2 84: ids stand in queries, and not all clients encode them.
    [Fact]
    public async Task Upload_id_needs_no_encoding()
    {
        string bucket = await server.NewBucketAsync();
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/k");
        Assert.Matches("^[A-Za-z0-9_.~-]+$", upload.Id);
        RawResponse other = await server.Raw.SendAsync(
            new RawRequest("PUT", $"/{bucket}/other") { Query = $"partNumber=1&uploadId={upload.Id}" }.WithText("x"));
        Assert.Equal((404, "NoSuchUpload"), (other.Status, other.Code));
    }

    // C2 36: nor does a copy without its upload overwrite the object.
    [Fact]
    public async Task Part_number_without_an_upload_does_not_copy_over_the_object()
    {
        string bucket = await server.NewBucketAsync();
        await server.Raw.PutAsync($"/{bucket}/k", "kept");
        RawResponse got = await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}/k")
        {
            Query = "partNumber=1",
            Headers = [("x-amz-copy-source", $"/{bucket}/other")],
        });
        Assert.Equal((400, "InvalidArgument"), (got.Status, got.Code));
        Assert.Equal("kept", (await server.Raw.GetAsync($"/{bucket}/k")).Text);
    }

    // Parts 9,999 and 10,000 are parts like others.
    [Fact]
    public async Task Highest_part_numbers_are_taken()
    {
        string bucket = await server.NewBucketAsync();
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/k");
        await upload.PutAsync(9_999, new byte[5 << 20]);
        await upload.PutAsync(10_000, "end"u8.ToArray());
        Assert.Equal(200, (await upload.CompleteAsync()).Status);
        Assert.Equal("end", (await server.Raw.GetAsync($"/{bucket}/k", "partNumber=2")).Text);
    }
}
