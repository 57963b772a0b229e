using System.Globalization;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Sites;

/// <summary>What tests of sites do with real nodes.</summary>
internal static class SiteProcesses
{
    /// <summary>The same on all sites, so that each can read what another one has encrypted.</summary>
    private const string MasterKey = "sites:MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";

    /// <param name="name">Of the site.</param>
    /// <param name="ports">Of its nodes.</param>
    /// <param name="port">Of this node.</param>
    /// <param name="seeds">Ports of other sites.</param>
    public static Dictionary<string, string> EnvironmentOf(string name, int[] ports, int port, params int[] seeds) => new()
    {
        ["CAIRN_FEDERATION"] = "on",
        ["CAIRN_SITE"] = name,
        ["CAIRN_SITE_ADDRESS"] = Join(ports),
        ["CAIRN_SITE_PORT"] = port.ToString(CultureInfo.InvariantCulture),
        ["CAIRN_SITE_SEEDS"] = Join(seeds),
        ["CAIRN_MASTER_KEY"] = MasterKey,
        ["CAIRN_PLAIN_CUSTOMER_KEYS"] = "on",
    };

    public static Task<ProcessNode> StartAsync(string name, int port, params int[] seeds) =>
        ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1, Environment = EnvironmentOf(name, [port], port, seeds) });

    public static AdminClient Administer(ProcessNode node) => new(TestEndpoint.Of(node).ToOptions());

    /// <summary>Waits until a node sees so many sites, all of them active.</summary>
    public static async Task AwaitHealthyAsync(ProcessNode node, int sites)
    {
        using AdminClient admin = Administer(node);
        await Eventually.HoldsAsync(async () =>
            await admin.GetFederationAsync(default) is { Status: "healthy" } status && status.TotalNodes == sites);
    }

    /// <summary>All versions of all buckets, a line each.</summary>
    public static async Task<List<string>> DescribeAsync(ProcessNode node)
    {
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node), retries: 3);
        List<string> lines = [];
        foreach (S3Bucket bucket in (await client.ListBucketsAsync()).Buckets ?? [])
        {
            lines.Add(bucket.BucketName);
            await foreach (S3ObjectVersion version in client.Paginators.ListVersions(new() { BucketName = bucket.BucketName }).Versions)
            {
                lines.Add(
                    $"{bucket.BucketName}/{version.Key} {version.VersionId} {version.ETag} {version.LastModified:O} {version.IsLatest}");
            }
        }

        return lines;
    }

    /// <returns>What all of them hold then.</returns>
    public static async Task<List<string>> AwaitEqualAsync(params ProcessNode[] nodes)
    {
        List<string>[] all = [];
        await Eventually.HoldsAsync(async () => (all = await Task.WhenAll(nodes.Select(DescribeAsync))).All(all[0].SequenceEqual));
        return all[0];
    }

    public static Task<PutObjectResponse> WriteAsync(this AmazonS3Client client, string bucket, string key, string text) =>
        client.PutObjectAsync(new PutObjectRequest { BucketName = bucket, Key = key, ContentBody = text });

    /// <returns>Null: there is no such object.</returns>
    public static async Task<string?> ReadAsync(this AmazonS3Client client, string bucket, string key)
    {
        try
        {
            using GetObjectResponse answer = await client.GetObjectAsync(bucket, key);
            using StreamReader reader = new(answer.ResponseStream);
            return await reader.ReadToEndAsync();
        }
        catch (AmazonS3Exception missing) when (missing.ErrorCode is "NoSuchKey" or "NoSuchBucket")
        {
            return null;
        }
    }

    public static async Task<ProgramResult> CallAsync(ProcessNode node, params string[] arguments)
    {
        using ScratchFolder scratch = new();
        return await new ForeignProgram(CairnExecutable.FilePath, scratch.Location, new Dictionary<string, string>
        {
            ["CAIRN_ROOT_USER"] = node.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = node.SecretKey,
        }).CallAsync(["admin", "site", .. arguments, "--endpoint", node.Endpoint.ToString()]);
    }

    private static string Join(int[] ports) => string.Join(',', ports.Select(port => $"127.0.0.1:{port}"));
}
