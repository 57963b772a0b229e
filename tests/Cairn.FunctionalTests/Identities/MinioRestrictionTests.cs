using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Sessions;
using Cairn.S3.Settings;
using Xunit;

namespace Cairn.FunctionalTests.Identities;

/// <summary>A policy allows everything, and denies s3:GetObject. In MinIO, but not in AWS, that also denies reading a version.</summary>
public sealed class MinioRestrictionTests(S3Server server)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("MinIO (linux; amd64) minio-go/v7.0.90 mc/RELEASE.2025-08-13T08-35-41Z", false, 403)]
    [InlineData("MinIO (Linux; x86_64) minio-py/7.2.15", false, 403)]
    [InlineData("Boto3/1.43.107", true, 403)]
    [InlineData("Boto3/1.43.107", false, 200)]
    [InlineData(null, true, 200)]
    public async Task A_bucket_policy_denies_versions_if_it_was_written_for_MinIO(string? userAgent, bool replacesMinio, int status)
    {
        (string bucket, string version) = await CreateVersionAsync();
        RawS3 raw = new(await server.StartAsync(new S3Options { ReplacesMinio = replacesMinio }), server.Signer);
        RawRequest put = new("PUT", $"/{bucket}") { Query = "policy", Headers = userAgent is null ? [] : [("User-Agent", userAgent)] };
        Assert.Equal(204, (await raw.SendAsync(put.WithText(CreatePolicy(bucket, "\"Principal\":\"*\",")))).Status);
        Assert.Equal(status, (await raw.GetAsync($"/{bucket}/key", $"versionId={version}")).Status);
    }

    [Theory]
    [InlineData(true, HttpStatusCode.Forbidden)]
    [InlineData(false, HttpStatusCode.OK)]
    public async Task A_session_policy_denies_versions_if_the_node_replaces_MinIO(bool replacesMinio, HttpStatusCode expected)
    {
        (string bucket, string version) = await CreateVersionAsync();
        Uri address = await server.StartAsync(new S3Options { ReplacesMinio = replacesMinio });
        using AmazonS3Client client = StsRequests.CreateS3(
            address, await StsRequests.AssumeRoleAsync(address, S3Server.AccessKey, S3Server.SecretKey, CreatePolicy(bucket, "")));
        HttpStatusCode status;
        try
        {
            status = (await client.GetObjectMetadataAsync(bucket, "key", version, Cancellation)).HttpStatusCode;
        }
        catch (AmazonS3Exception refusal)
        {
            status = refusal.StatusCode;
        }

        Assert.Equal(expected, status);
    }

    private static string CreatePolicy(string bucket, string principal) => $$"""
        {"Version":"2012-10-17","Statement":[
        {"Effect":"Allow",{{principal}}"Action":"s3:*","Resource":"arn:aws:s3:::{{bucket}}/*"},
        {"Effect":"Deny",{{principal}}"Action":"s3:GetObject","Resource":"arn:aws:s3:::{{bucket}}/*"}]}
        """;

    private async Task<(string Bucket, string Version)> CreateVersionAsync()
    {
        string bucket = await server.NewBucketAsync();
        await server.Client.PutBucketVersioningAsync(
            new PutBucketVersioningRequest { BucketName = bucket, VersioningConfig = new() { Status = VersionStatus.Enabled } },
            Cancellation);
        PutObjectResponse put = await server.Client.PutObjectAsync(
            new PutObjectRequest { BucketName = bucket, Key = "key", ContentBody = "content" }, Cancellation);
        return (bucket, put.VersionId);
    }
}
