using System.Net;
using System.Text.Json;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Chaos;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Sites;

/// <summary>What rs3gw documents of its cluster module, with its environment and its curl lines.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "system")]
public sealed class GatewayTests
{
    [Fact]
    public async Task Three_nodes_write_anywhere_read_everywhere_and_refuse_in_a_minority()
    {
        Assert.SkipWhen(NodeNetwork.WhyNot() is not null, NodeNetwork.WhyNot() ?? "");
        await using var deployment = GatewayDeployment.Prepare();
        await deployment.StartAsync();
        ProcessNode[] nodes = deployment.Nodes;
        Assert.Contains(":9003", nodes[0].Log, StringComparison.Ordinal);
        using AmazonS3Client one = Connect(0), two = Connect(1), three = Connect(2);
        await one.PutBucketAsync("test");
        foreach (AmazonS3Client client in (AmazonS3Client[])[one, two, three])
        {
            await client.WriteAsync("test", "file.txt", client.Config.ServiceURL);
        }

        await SiteProcesses.AwaitEqualAsync(nodes);
        Assert.Equal(three.Config.ServiceURL, await one.ReadAsync("test", "file.txt"));
        JsonElement status = await AskAsync(deployment, "status");
        Assert.Equal(("node-1", 2), (status.GetProperty("node_id").GetString(), status.GetProperty("write_quorum").GetInt32()));
        Assert.Equal(
            ["192.168.1.10:9001", "192.168.1.11:9001", "192.168.1.12:9001"],
            (await AskAsync(deployment, "nodes")).GetProperty("nodes").EnumerateArray()
                .Select(node => node.GetProperty("address").GetString()));
        Assert.Equal(0, (await AskAsync(deployment, "replication")).GetProperty("conflicts").GetProperty("detected").GetInt32());
        Assert.Contains(
            "AccessDenied", await deployment.CurlAsync(0, "-XPOST", "http://localhost:9000/api/cluster/leave"), StringComparison.Ordinal);
        await CheckMetricsAsync(deployment);
        await CompeteAsync([one, two, three]);

        Array.ForEach([0, 1], other => deployment.Network.Cut(2, other));
        AmazonS3Exception refused = await Assert.ThrowsAsync<AmazonS3Exception>(() => three.WriteAsync("test", "minority", "never"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
        Assert.Contains("Nothing was changed", refused.Message, StringComparison.Ordinal);
        await two.WriteAsync("test", "majority", "goes on");
        await one.DeleteObjectAsync("test", "file.txt");
        Assert.NotNull(await three.ReadAsync("test", "file.txt"));

        Array.ForEach([0, 1], other => deployment.Network.Mend(2, other));
        Assert.Equal(["test", "test/majority"], (await SiteProcesses.AwaitEqualAsync(nodes)).Select(line => line.Split(' ')[0]));
        await SiteProcesses.AwaitHealthyAsync(nodes[2], sites: 3);
        Assert.Equal(0, await nodes[2].StopAsync());
        Assert.Matches("leaving|failed", (await AskAsync(deployment, "nodes")).GetProperty("nodes")[2].GetProperty("state").GetString());

        AmazonS3Client Connect(int node) => S3Clients.Create(TestEndpoint.Of(nodes[node]));
    }

    private static async Task CompeteAsync(AmazonS3Client[] sites)
    {
        // Large enough for files on the drives, which the voters read before any version names them.
        PutObjectResponse first = await sites[0].PutObjectAsync(
            new PutObjectRequest { BucketName = "test", Key = "lock", ContentBody = new string('x', 1_500_000), IfNoneMatch = "*" });
        string?[] written = await Task.WhenAll(sites.Select(async (site, number) =>
        {
            string text = $"of site {number}";
            try
            {
                await site.PutObjectAsync(
                    new PutObjectRequest { BucketName = "test", Key = "lock", ContentBody = text, IfMatch = first.ETag });
                return text;
            }
            catch (AmazonS3Exception lost) when (lost.StatusCode is HttpStatusCode.PreconditionFailed or HttpStatusCode.Conflict)
            {
                return null;
            }
        }));
        int winner = Array.IndexOf(written, Assert.Single(written.OfType<string>()));
        Assert.Equal(written[winner], await sites[winner].ReadAsync("test", "lock"));
        await sites[winner].DeleteObjectAsync("test", "lock");
    }

    private static async Task<JsonElement> AskAsync(GatewayDeployment deployment, string what)
    {
        string answer = await deployment.CurlAsync(0, $"http://localhost:9000/api/cluster/{what}");
        TestContext.Current.TestOutputHelper?.WriteLine(answer);
        return JsonElement.Parse(answer);
    }

    private static async Task CheckMetricsAsync(GatewayDeployment deployment)
    {
        ProcessNode node = deployment.Nodes[0];
        string metrics = await deployment.CurlAsync(
            0, "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", $"{node.AccessKey}:{node.SecretKey}",
            "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "http://localhost:9000/cairn/metrics");
        string[] lines =
        [
            "rs3gw_cluster_nodes_total{state=\"active\"} 3", "rs3gw_cluster_nodes_total{state=\"failed\"} 0",
            "rs3gw_replication_events_total ", "rs3gw_replication_lag_seconds ", "rs3gw_replication_bandwidth_bytes_per_sec ",
            "rs3gw_conflicts_total{strategy=\"last_write_wins\"} 0", "rs3gw_conflicts_resolved_total 0",
        ];
        Assert.All(lines, line => Assert.Contains("\n" + line, metrics, StringComparison.Ordinal));
        string[] alerts = await File.ReadAllLinesAsync(
            Path.Combine(RepositoryFolder.Root, "deploy", "prometheus", "sites.rules.yml"), TestContext.Current.CancellationToken);
        string[] named = [.. alerts.SelectMany(line => line.Split(' ')).Where(word => word.StartsWith("cairn_", StringComparison.Ordinal))];
        Assert.NotEmpty(named);
        Assert.All(named, name => Assert.Contains("\n" + name, metrics, StringComparison.Ordinal));
    }
}
