using System.Security.Cryptography;
using System.Text;
using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.Primitives.SigV4;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Encryption;

/// <summary>
/// Method: AWS's client and raw requests put, copy and read objects in each kind of encryption; every way to send a wrong key or none is
/// tried; the files of the drives are searched for the text. The server allows keys of clients without TLS, since it has no certificate.
/// </summary>
public sealed class EncryptedObjectTests(S3Server server)
{
    private const string Sse = "x-amz-server-side-encryption";
    private const string KmsKey = Sse + "-aws-kms-key-id";
    private const string Algorithm = Sse + "-customer-algorithm";
    private const string Md5 = Sse + "-customer-key-MD5";

    private static readonly (string Name, string Value)[] Key = KeyOf(1);

    private static readonly (string Name, string Value)[] SourceKey =
        [.. Key.Select(header => (header.Name.Replace("x-amz-", "x-amz-copy-source-", StringComparison.Ordinal), header.Value))];

    private static Task<Uri>? _address;

    [Theory]
    [InlineData("AES256", null)]
    [InlineData("aws:kms", null)]
    [InlineData("aws:kms", "older/key")]
    [InlineData("aws:kms", "arn:aws:kms:older/key")]
    [InlineData("aws:kms", "arn:aws:kms:us-east-1:111122223333:key/older/key")]
    [InlineData("aws:kms", "arn:aws:kms:us-east-1:111122223333:alias/older/key")]
    public async Task Object_says_how_it_is_encrypted(string method, string? key)
    {
        string bucket = await server.NewBucketAsync();
        (string, string)[] headers = key is null ? [(Sse, method)] : [(Sse, method), (KmsKey, key)];
        RawResponse put = await server.Raw.PutAsync($"/{bucket}/k", "text", headers);
        RawResponse got = await server.Raw.GetAsync($"/{bucket}/k");
        RawResponse head = await server.Raw.SendAsync(new RawRequest("HEAD", $"/{bucket}/k"));
        Assert.Equal("text", got.Text);
        Assert.Equal("4", head.Header("Content-Length"));
        string? named = method == "AES256" ? null : key is null ? "arn:aws:kms:test-key" : "arn:aws:kms:older/key";
        foreach (RawResponse answer in new[] { put, got, head })
        {
            Assert.Equal((200, method, named), (answer.Status, answer.Header(Sse), answer.Header(KmsKey)));
            Assert.Equal(method == "AES256", answer.Header("ETag") == "\"1cb251ec0d568de6a929b520c4aed8d1\"");
        }
    }

    [Theory]
    [InlineData("AES128", null, null, 400, "InvalidArgument")]
    [InlineData("aws:kms:dsse", null, null, 501, "NotImplemented")]
    [InlineData("aws:kms", "third", null, 400, "KMS.NotFoundException")]
    [InlineData("AES256", "older/key", null, 400, "InvalidArgument")]
    [InlineData(null, "older/key", null, 400, "InvalidArgument")]
    [InlineData("AES256", null, "e30=", 400, "InvalidArgument")]
    [InlineData("aws:kms", null, "text", 400, "InvalidArgument")]
    [InlineData("aws:kms", null, "eyJhIjoxfQ==", 400, "InvalidArgument")]
    [InlineData("aws:kms", null, "eyJhIjoiYiJ9", 200, null)]
    public async Task Wish_that_makes_no_sense_is_refused(string? method, string? key, string? context, int status, string? code)
    {
        string bucket = await server.NewBucketAsync();
        (string, string)[] headers =
        [
            .. new[] { (Sse, method), (KmsKey, key), (Sse + "-context", context) }
                .Where(header => header.Item2 is not null).Select(header => (header.Item1, header.Item2!)),
        ];
        RawResponse put = await server.Raw.PutAsync($"/{bucket}/k", "text", headers);
        Assert.Equal((status, code), (put.Status, put.Code));
        Assert.Equal(status == 200 ? 200 : 404, (await server.Raw.GetAsync($"/{bucket}/k")).Status);
    }

    [Fact]
    public async Task Object_with_a_key_of_the_client_is_told_to_nobody_else()
    {
        (RawS3 raw, string bucket) = await StartAsync();
        string path = $"/{bucket}/k";
        RawResponse put = await raw.PutAsync(path, "text", Key);
        Assert.Equal((200, "AES256", Key[2].Value), (put.Status, put.Header(Algorithm), put.Header(Md5)));
        Assert.Null(put.Header(Sse));
        foreach (string method in new[] { "GET", "HEAD" })
        {
            RawResponse got = await raw.SendAsync(new RawRequest(method, path) { Headers = Key });
            Assert.Equal((200, "4", Key[2].Value), (got.Status, got.Header("Content-Length"), got.Header(Md5)));
            Assert.Equal(400, (await raw.SendAsync(new RawRequest(method, path))).Status);
            Assert.Equal(403, (await raw.SendAsync(new RawRequest(method, path) { Headers = KeyOf(2) })).Status);
        }

        RawResponse range = await raw.SendAsync(new RawRequest("GET", path) { Headers = [.. Key, ("Range", "bytes=1-2")] });
        Assert.Equal((206, "ex", "bytes 1-2/4"), (range.Status, range.Text, range.Header("Content-Range")));
        Assert.Equal(200, (await raw.GetAsync(path, "tagging")).Status);
        RawRequest attributes = new("GET", path) { Query = "attributes", Headers = [("x-amz-object-attributes", "ObjectSize")] };
        Assert.Equal((400, "InvalidRequest"), await CodeOfAsync(raw, attributes));
        Assert.Equal(200, (await raw.SendAsync(attributes with { Headers = [.. attributes.Headers, .. Key] })).Status);
        await raw.PutAsync(path + "-plain", "text");
        Assert.Equal((400, "InvalidRequest"), await CodeOfAsync(raw, new RawRequest("GET", path + "-plain") { Headers = Key }));
    }

    public static TheoryData<string, (string, string)[], string> WrongKeys => new()
    {
        { "no algorithm", Key[1..], "must provide a valid encryption algorithm" },
        { "another algorithm", [(Algorithm, "AES128"), .. Key[1..]], "must provide a valid encryption algorithm" },
        { "no key", [Key[0], Key[2]], "must provide an appropriate secret key" },
        { "no MD5", Key[..2], "must provide the client calculated MD5" },
        { "another MD5", [.. Key[..2], KeyOf(2)[2]], "did not match the hash that was provided" },
        { "a short key", [Key[0], (Key[1].Name, "c2hvcnQ="), Key[2]], "was invalid for the specified algorithm" },
        { "no base64", [Key[0], (Key[1].Name, "%%%"), Key[2]], "was invalid for the specified algorithm" },
        { "both kinds", [.. Key, (Sse, "AES256")], "is incompatible with the encryption method" },
    };

    [Theory]
    [MemberData(nameof(WrongKeys))]
    public async Task Key_that_is_not_whole_is_refused(string fault, (string, string)[] headers, string reason)
    {
        (RawS3 raw, string bucket) = await StartAsync();
        RawResponse put = await raw.PutAsync($"/{bucket}/k", "text", headers);
        Assert.True(put.Status == 400 && put.Code == "InvalidArgument", fault);
        Assert.Contains(reason, put.Text, StringComparison.Ordinal);
        Assert.DoesNotContain(Key[1].Value, put.Text, StringComparison.Ordinal);
        RawResponse plain = await server.Raw.PutAsync($"/{bucket}/k", "text", headers);
        Assert.Contains("must be made over a secure connection", plain.Text, StringComparison.Ordinal);
        Assert.Equal(404, (await raw.GetAsync($"/{bucket}/k")).Status);
    }

    [Fact]
    public async Task Parts_need_the_key_of_their_upload()
    {
        (RawS3 raw, string bucket) = await StartAsync();
        RawUpload upload = await RawUpload.BeginAsync(raw, $"/{bucket}/k", Key);
        Assert.Equal(400, (await upload.PutAsync(1, [1])).Status);
        RawResponse wrong = await upload.PutAsync(1, [1], KeyOf(2));
        Assert.Equal((400, "InvalidArgument"), (wrong.Status, wrong.Code));
        byte[] part = RandomNumberGenerator.GetBytes(5 << 20);
        Assert.Equal(Key[2].Value, (await upload.PutAsync(1, part, Key)).Header(Md5));
        await raw.PutAsync($"/{bucket}/source", "the end", Key);
        RawResponse copied = await upload.PutAsync(2, [], [("x-amz-copy-source", $"{bucket}/source"), .. Key, .. SourceKey]);
        Assert.Equal(200, copied.Status);
        Assert.Equal((200, "AES256"), await StatusOfAsync(upload.CompleteAsync(Key), Algorithm));
        RawResponse got = await raw.SendAsync(new RawRequest("GET", $"/{bucket}/k") { Headers = Key });
        Assert.Equal([.. part, .. "the end"u8], got.Body);
        RawResponse second = await raw.SendAsync(new RawRequest("GET", $"/{bucket}/k") { Query = "partNumber=2", Headers = Key });
        Assert.Equal("the end", second.Text);
    }

    [Fact]
    public async Task Copy_needs_the_key_of_its_source_and_takes_one_of_its_own()
    {
        (RawS3 raw, string bucket) = await StartAsync();
        await raw.PutAsync($"/{bucket}/k", "text", Key);
        (string, string) source = ("x-amz-copy-source", $"{bucket}/k");
        Assert.Equal(400, (await raw.PutAsync($"/{bucket}/copy", "", source)).Status);
        Assert.Equal((200, "AES256"), await StatusOfAsync(raw.PutAsync($"/{bucket}/copy", "", [source, .. SourceKey]), Sse));
        Assert.Equal((200, "AES256"), await StatusOfAsync(raw.GetAsync($"/{bucket}/copy"), Sse));
        (string, string)[] other = [source, .. SourceKey, .. KeyOf(2)];
        Assert.Equal((200, KeyOf(2)[2].Value), await StatusOfAsync(raw.PutAsync($"/{bucket}/k", "", other), Md5));
        Assert.Equal("text", (await raw.SendAsync(new RawRequest("GET", $"/{bucket}/k") { Headers = KeyOf(2) })).Text);
    }

    [Fact]
    public async Task Bucket_encrypts_what_comes_without_a_word()
    {
        string bucket = await server.NewBucketAsync();
        GetBucketEncryptionRequest get = new() { BucketName = bucket };
        RawResponse missing = await server.Raw.GetAsync($"/{bucket}", "encryption");
        Assert.Equal((404, "ServerSideEncryptionConfigurationNotFoundError"), (missing.Status, missing.Code));
        Assert.Equal((400, "KMS.NotFoundException"), await ConfigureAsync(bucket, "aws:kms", "third"));
        Assert.Equal((400, "InvalidArgument"), await ConfigureAsync(bucket, "AES256", "older/key"));
        Assert.Equal((501, "NotImplemented"), await ConfigureAsync(bucket, "aws:kms:dsse", ""));
        Assert.Equal((400, "MalformedXML"), await ConfigureAsync(bucket, null, ""));
        Assert.Equal((200, null), await ConfigureAsync(bucket, "aws:kms", "older/key"));

        ServerSideEncryptionRule rule = (await server.Client.GetBucketEncryptionAsync(get)).ServerSideEncryptionConfiguration
            .ServerSideEncryptionRules.Single();
        Assert.Equal("older/key", rule.ServerSideEncryptionByDefault.ServerSideEncryptionKeyManagementServiceKeyId);
        Assert.Equal((200, "aws:kms"), await StatusOfAsync(server.Raw.PutAsync($"/{bucket}/k", "text"), Sse));
        Assert.Equal((200, "AES256"), await StatusOfAsync(server.Raw.PutAsync($"/{bucket}/k", "text", (Sse, "AES256")), Sse));
        await server.Client.DeleteBucketEncryptionAsync(new DeleteBucketEncryptionRequest { BucketName = bucket });
        Assert.Equal((200, null), await StatusOfAsync(server.Raw.PutAsync($"/{bucket}/k", "text"), Sse));
    }

    [Fact]
    public async Task Policy_asks_for_encryption()
    {
        string bucket = await server.NewBucketAsync();
        RawResponse put = await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "policy" }.WithText(
            $$$"""
            {"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::{{{bucket}}}/*",
            "Condition":{"StringEquals":{"s3:x-amz-server-side-encryption":"AES256"} } }]}
            """));
        Assert.Equal(204, put.Status);
        RawRequest anonymous = new RawRequest("PUT", $"/{bucket}/k") { IsSigned = false }.WithText("text");
        Assert.Equal(403, (await server.Raw.SendAsync(anonymous)).Status);
        Assert.Equal(200, (await server.Raw.SendAsync(anonymous with { UnsignedHeaders = [(Sse, "AES256")] })).Status);

        // A part says nothing of encryption: its upload has.
        foreach ((string, string)[] headers in new (string, string)[][] { [(Sse, "AES256")], [(Sse, "aws:kms")], [] })
        {
            RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/parts", headers);
            RawResponse part = await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}/parts")
            {
                Query = $"partNumber=1&uploadId={upload.Id}", IsSigned = false,
            }.WithText("text"));
            Assert.Equal(headers is [(_, "AES256")] ? 200 : 403, part.Status);
            RawRequest complete = new RawRequest("POST", $"/{bucket}/parts")
            {
                Query = $"uploadId={upload.Id}", IsSigned = false,
            }.WithText($"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{part.Header("ETag")}</ETag></Part>"
                + "</CompleteMultipartUpload>");

            // The second time as after a lost answer.
            Assert.Equal(part.Status, (await server.Raw.SendAsync(complete)).Status);
            Assert.Equal(part.Status, (await server.Raw.SendAsync(complete)).Status);
        }
    }

    [Fact]
    public async Task Policy_leaves_encryption_to_the_bucket()
    {
        string bucket = await server.NewBucketAsync();
        Assert.Equal(200, (await ConfigureAsync(bucket, "AES256", "")).Status);
        Assert.Equal(204, (await server.Raw.SendAsync(new RawRequest("PUT", $"/{bucket}") { Query = "policy" }.WithText(
            $$$"""
            {"Statement":[{"Effect":"Deny","Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::{{{bucket}}}/*",
            "Condition":{"Null":{"s3:x-amz-server-side-encryption":"false"} } }]}
            """))).Status);
        Assert.Equal(403, (await server.Raw.PutAsync($"/{bucket}/k", "text", (Sse, "AES256"))).Status);
        Assert.Equal(200, (await server.Raw.PutAsync($"/{bucket}/k", "text")).Status);
        RawUpload upload = await RawUpload.BeginAsync(server.Raw, $"/{bucket}/k");
        Assert.Equal(200, (await upload.PutAsync(1, "text"u8.ToArray())).Status);
        Assert.Equal(200, (await upload.CompleteAsync()).Status);
    }

    [Fact]
    public async Task Error_about_a_signature_does_not_repeat_the_key()
    {
        (RawS3 raw, string bucket) = await StartAsync();
        RawRequest request = new("GET", $"/{bucket}/k")
        {
            Headers = Key, Signer = new SigV4Signer(S3Server.AccessKey, "wrong", "us-east-1"),
        };
        RawResponse got = await raw.SendAsync(request);
        Assert.Equal("SignatureDoesNotMatch", got.Code);
        Assert.Contains("<StringToSign>", got.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("<CanonicalRequest", got.Text, StringComparison.Ordinal);
        Assert.Contains("<CanonicalRequest>", (await raw.SendAsync(request with { Headers = [] })).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1_000)]
    [InlineData(6_000_000)]
    [Trait("drives", "files")]
    public async Task Text_of_encrypted_objects_is_in_no_file_of_the_drives(int size)
    {
        string word = $"known text {Guid.NewGuid()} ";
        byte[] text = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(word, (size / word.Length) + 1)));
        (RawS3 raw, string bucket) = await StartAsync();
        foreach ((string, string)[] headers in new (string, string)[][] { [(Sse, "AES256")], [(Sse, "aws:kms")], Key })
        {
            string path = $"/{bucket}/{headers.Length}";
            Assert.Equal(200, (await raw.SendAsync(new RawRequest("PUT", path) { Headers = headers, Body = text })).Status);
            RawUpload upload = await RawUpload.BeginAsync(raw, path + "-parts", headers);
            Assert.Equal(200, (await upload.PutAsync(1, text, headers.Length == 3 ? headers : [])).Status);
            Assert.Equal(200, (await upload.CompleteAsync()).Status);
        }

        Assert.Equal(0, server.CountFilesWith(Encoding.ASCII.GetBytes(word)));
        await raw.SendAsync(new RawRequest("PUT", $"/{bucket}/plain") { Body = text });
        Assert.NotEqual(0, server.CountFilesWith(Encoding.ASCII.GetBytes(word)));
    }

    private static (string Name, string Value)[] KeyOf(byte value)
    {
        byte[] key = [.. Enumerable.Repeat(value, 32)];
#pragma warning disable CA5351 // S3 wants an MD5 of the key.
        byte[] md5 = MD5.HashData(key);
#pragma warning restore CA5351
        return [(Algorithm, "AES256"), (Sse + "-customer-key", Convert.ToBase64String(key)), (Md5, Convert.ToBase64String(md5))];
    }

    private static async Task<(int Status, string? Code)> CodeOfAsync(RawS3 raw, RawRequest request)
    {
        RawResponse got = await raw.SendAsync(request);
        return (got.Status, got.Code);
    }

    private static async Task<(int Status, string? Header)> StatusOfAsync(Task<RawResponse> answer, string header) =>
        ((await answer).Status, (await answer).Header(header));

    private async Task<(RawS3 Raw, string Bucket)> StartAsync()
    {
        _address ??= server.StartAsync(new S3Options { AcceptsPlainCustomerKeys = true });
        return (new RawS3(await _address, server.Signer), await server.NewBucketAsync());
    }

    private Task<(int Status, string? Code)> ConfigureAsync(string bucket, string? method, string key) => CodeOfAsync(
        server.Raw,
        new RawRequest("PUT", $"/{bucket}") { Query = "encryption" }.WithText(
            "<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"
            + (method is null ? "" : $"<SSEAlgorithm>{method}</SSEAlgorithm>")
            + (key.Length == 0 ? "" : $"<KMSMasterKeyID>{key}</KMSMasterKeyID>")
            + "</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>"));
}
