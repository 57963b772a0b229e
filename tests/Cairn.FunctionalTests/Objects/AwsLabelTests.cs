using Cairn.FunctionalTests.Hosting;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Objects;

/// <summary>The shared port has labels off, so it shows what remains when an operator turns them off again.</summary>
public sealed class AwsLabelTests(S3Server server)
{
    private const string Class = "x-amz-storage-class";
    private const string KeyId = "x-amz-server-side-encryption-aws-kms-key-id";
    private const string Uuid = "1234abcd-12ab-34cd-56ef-1234567890ab";
    private const string Arn = "arn:aws:kms:us-east-1:111122223333:key/" + Uuid;

    private static readonly (string, string) Kms = ("x-amz-server-side-encryption", "aws:kms");

    [Theory]
    [InlineData(AwsLabels.Off, "STANDARD_IA")]
    [InlineData(AwsLabels.Instant, "GLACIER")]
    [InlineData(AwsLabels.Instant, "DEEP_ARCHIVE")]
    [InlineData(AwsLabels.All, "standard_ia")]
    public async Task A_class_that_the_setting_excludes_is_refused(AwsLabels labels, string name)
    {
        (RawS3 raw, string bucket) = await StartAsync(labels);
        Assert.Equal("InvalidStorageClass", (await raw.PutAsync($"/{bucket}/k", "x", (Class, name))).Code);
    }

    [Theory]
    [InlineData(AwsLabels.Instant, "STANDARD_IA")]
    [InlineData(AwsLabels.Instant, "GLACIER_IR")]
    [InlineData(AwsLabels.All, "DEEP_ARCHIVE")]
    public async Task Each_write_takes_a_class_and_each_read_shows_it(AwsLabels labels, string name)
    {
        (RawS3 raw, string bucket) = await StartAsync(labels);
        await raw.PutAsync($"/{bucket}/put", "x", (Class, name));
        await raw.PutAsync($"/{bucket}/copy", "", (Class, name), ("x-amz-copy-source", $"/{bucket}/put"));
        RawUpload upload = await RawUpload.BeginAsync(raw, $"/{bucket}/parts", (Class, name));
        await upload.PutAsync(1, "x"u8.ToArray());
        Assert.Equal([name], ReadClasses(await raw.GetAsync($"/{bucket}", "uploads")));
        Assert.Equal([name], ReadClasses(await raw.GetAsync($"/{bucket}/parts", $"uploadId={upload.Id}")));
        await upload.CompleteAsync();

        foreach (string listing in (string[])["", "list-type=2", "versions"])
        {
            Assert.Equal([name, name, name], ReadClasses(await server.Raw.GetAsync($"/{bucket}", listing)));
        }

        RawResponse got = await server.Raw.GetAsync($"/{bucket}/parts");
        Assert.Equal(("x", name), (got.Text, got.Header(Class)));
        Assert.Equal(name, (await server.Raw.SendAsync(new RawRequest("HEAD", $"/{bucket}/put"))).Header(Class));
        Assert.Equal([name], ReadClasses(await server.Raw.SendAsync(new RawRequest("GET", $"/{bucket}/put")
        {
            Query = "attributes",
            Headers = [("x-amz-object-attributes", "StorageClass")],
        })));
    }

    [Fact]
    public async Task A_copy_onto_itself_replaces_the_labels()
    {
        (RawS3 raw, string bucket) = await StartAsync(AwsLabels.Instant);
        string path = $"/{bucket}/k";
        (string, string) source = ("x-amz-copy-source", path);
        await raw.PutAsync(path, "x", Kms, (KeyId, Arn));
        foreach (string name in (string[])["ONEZONE_IA", "REDUCED_REDUNDANCY", "STANDARD_IA", "STANDARD"])
        {
            await raw.PutAsync(path, "", source, (Class, name));
            RawResponse got = await raw.GetAsync(path);
            Assert.Equal(("x", name, Arn), (got.Text, got.Header(Class) ?? "STANDARD", got.Header(KeyId)));
        }

        await raw.PutAsync(path, "", source, Kms, (KeyId, "alias/other"));
        Assert.Equal("alias/other", (await raw.GetAsync(path)).Header(KeyId));
    }

    [Theory]
    [InlineData(Arn, "test-key")]
    [InlineData(Uuid, "test-key")]
    [InlineData("alias/aws/s3", "test-key")]
    [InlineData("arn:aws-cn:kms:cn-north-1:111122223333:alias/spare-key", "spare-key")]
    public async Task A_key_ID_selects_a_master_key_and_is_returned(string id, string masterKey)
    {
        (RawS3 raw, string bucket) = await StartAsync(AwsLabels.Instant);
        Assert.Equal(id, (await raw.PutAsync($"/{bucket}/k", "x", Kms, (KeyId, id))).Header(KeyId));
        RawResponse got = await server.Raw.GetAsync($"/{bucket}/k");
        Assert.Equal(("x", id), (got.Text, got.Header(KeyId)));
        var stored = await server.Store.DescribeAsync(bucket, "k", null, CancellationToken.None);
        Assert.Equal(masterKey, stored.Value!.Encryption!.MasterKey);
    }

    [Theory]
    [InlineData(AwsLabels.Off, Arn)]
    [InlineData(AwsLabels.All, "misspelled")]
    [InlineData(AwsLabels.All, "arn:aws:kms:misspelled")]
    public async Task An_unknown_key_that_is_no_label_is_refused(AwsLabels labels, string id)
    {
        (RawS3 raw, string bucket) = await StartAsync(labels);
        Assert.Equal("KMS.NotFoundException", (await raw.PutAsync($"/{bucket}/k", "x", Kms, (KeyId, id))).Code);
    }

    [Fact]
    public async Task A_default_key_ARN_works_only_while_labels_are_on()
    {
        (RawS3 raw, string bucket) = await StartAsync(AwsLabels.Instant);
        RawRequest setting = new RawRequest("PUT", $"/{bucket}") { Query = "encryption" }.WithText($"""
            <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>
            <SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>{Arn}</KMSMasterKeyID>
            </ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>
            """);
        Assert.Equal("KMS.NotFoundException", (await server.Raw.SendAsync(setting)).Code);
        Assert.Equal(200, (await raw.SendAsync(setting)).Status);
        RawUpload upload = await RawUpload.BeginAsync(raw, $"/{bucket}/k");
        Assert.Equal(Arn, (await upload.PutAsync(1, [1])).Header(KeyId));
        Assert.Equal(Arn, (await upload.CompleteAsync()).Header(KeyId));
        Assert.Equal("KMS.NotFoundException", (await server.Raw.PutAsync($"/{bucket}/k", "x")).Code);
    }

    private static string[] ReadClasses(RawResponse response) =>
        [.. response.Xml.Descendants(response.Xml.Name.Namespace + "StorageClass").Select(element => element.Value)];

    private async Task<(RawS3 Raw, string Bucket)> StartAsync(AwsLabels labels)
    {
        Uri address = await server.StartAsync(new S3Options { AwsLabels = labels });
        return (new RawS3(address, server.Signer), await server.NewBucketAsync());
    }
}
