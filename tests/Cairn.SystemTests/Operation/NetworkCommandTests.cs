using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>Method: an operator measures the links of real nodes. The speeds depend on the machine, and are not judged.</summary>
[Nodes(3)]
[Trait("suite", "system")]
public sealed class NetworkCommandTests
{
    [Fact]
    public async Task All_links_are_measured_by_one_caller_at_a_time_and_a_stopped_node_is_unmeasured()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(3));
        await using ProcessCluster cluster = ProcessCluster.Prepare(nodes: 3, drivesPerNode: 1);
        await cluster.StartAsync();
        using AdminClient first = ClientOf(cluster.Nodes[0]), second = ClientOf(cluster.Nodes[1]);
        await WaitUntilAllAreMeasuredAsync(first, limit.Token);

        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(limit.Token);
        TaskCompletionSource started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<NetworkReport> running = first.MeasureNetworkAsync(_ => started.TrySetResult(), stop.Token);
        await started.Task.WaitAsync(limit.Token);
        AdminException refusal = await Assert.ThrowsAsync<AdminException>(() => second.MeasureNetworkAsync(null, limit.Token));
        Assert.Equal("MeasurementInProgress", refusal.Code);

        // A caller that disconnects releases the nodes long before their reservations expire.
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        await Task.Delay(TimeSpan.FromSeconds(2), limit.Token);

        await cluster.Nodes[2].KillAsync();
        string stopped = cluster.Nodes[2].Endpoint.Authority;
        ProgramResult text = await RunAsync(cluster.Nodes[1], "network");
        Assert.Equal(4, text.ExitCode);
        Assert.Matches(@"(?s) ms +[\d.]+ .iB/s.*4 of the 6 links could not be measured", text.Output);
        Assert.Contains($"The node {stopped} is unmeasured: it is offline", text.Output, StringComparison.Ordinal);
        string json = (await RunAsync(cluster.Nodes[0], "network --json")).Output;
        Assert.Equal("unreachable", JsonSerializer.Deserialize(json, DiagnosticJson.Default.NetworkReport)!.Unmeasured[stopped]);
    }

    // The nodes may still be connecting to each other.
    private static async Task WaitUntilAllAreMeasuredAsync(AdminClient client, CancellationToken limit)
    {
        while ((await client.MeasureNetworkAsync(null, limit)).Links.Count(link => link is { RoundTripMs: > 0, BytesPerSecond: > 0 }) < 6)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), limit);
        }
    }

    private static AdminClient ClientOf(ProcessNode node) =>
        new(new S3ClientOptions { Endpoint = node.Endpoint, AccessKey = node.AccessKey, SecretKey = node.SecretKey });

    private static Task<ProgramResult> RunAsync(ProcessNode node, string command) =>
        new ForeignProgram(CairnExecutable.FilePath, node.HomeFolder, new Dictionary<string, string>()).RunAsync(
            $"admin {command} --endpoint {node.Endpoint} --access-key {node.AccessKey} --secret-key {node.SecretKey}".Split(' '));
}
