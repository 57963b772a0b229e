using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clusters;

[Nodes(3)]
[Trait("suite", "system")]
public sealed class SharedLimitTests
{
    [Fact]
    public async Task Requests_to_one_node_use_up_the_allowance_on_another()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartNewAsync(nodes: 3, drivesPerNode: 1);
        using AdminClient admin = new(cluster.Endpoints[0].ToOptions());
        AccountReceipt tenant = await admin.AddAccountAsync("acme", default);
        await admin.SetLimitsAsync(new() { Account = tenant.Id, RequestsPerSecond = 1 }, default);
        using S3Client first = Connect(1), second = Connect(2);

        await Eventually.HoldsAsync(async () =>
        {
            // Each node gets less than one request per second, so it would never refuse one on its own.
            await Task.Delay(TimeSpan.FromSeconds(1));
            await Record.ExceptionAsync(() => first.ListBucketsAsync(default));
            await Task.Delay(TimeSpan.FromSeconds(0.3));
            return await Record.ExceptionAsync(() => second.ListBucketsAsync(default)) is S3Exception { Code: "SlowDown" };
        });

        S3Client Connect(int node) => new(new TestEndpoint(cluster.Nodes[node].Endpoint, tenant.AccessKey, tenant.SecretKey).ToOptions());
    }
}
