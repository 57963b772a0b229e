using Cairn.SystemTests.Chaos;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>ClickHouse looks for the metadata service of a cloud, so it runs in a network that has only loopback.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class ClickHouseTests
{
    [Fact]
    public async Task ClickHouse_gives_our_count_and_sum_and_inserts_during_compactions()
    {
        Assert.SkipWhen(NodeNetwork.WhyNot() is not null, NodeNetwork.WhyNot() ?? "");
        ForeignProgram.Require(RepositoryFolder.Source("Clients", "ClickHouse", "node_modules"));
        using ScratchFolder home = new();
        string network = $"cairn-clickhouse-{Environment.ProcessId}";
        ForeignProgram ip = new("/bin/ip", home.Location, new Dictionary<string, string>
        {
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            ["TMPDIR"] = home.Location,
        });
        await ip.CallAsync("netns", "add", network);
        try
        {
            await ip.CallAsync("-n", network, "link", "set", "lo", "up");
            using TableClient client = new(FreePorts.Pick());
            await using ProcessNode node = ProcessNode.Prepare(new() { NetworkNamespace = network, Environment = client.NodeEnvironment });
            node.Launch();
            await Eventually.HoldsAsync(() => node.CountInLog("Ready") == 1);

            ProgramResult result = await ip.RunAsync(
                [
                    "netns", "exec", network, InstalledPrograms.Node, RepositoryFolder.Source("Clients", "ClickHouse", "clickhouse.mjs"),
                    client.Address, TableClient.Key, node.AccessKey, node.SecretKey, $"{node.Endpoint}",
                ],
                TimeSpan.FromMinutes(10));

            Measured.Write(result.EnsureSuccess().Output);
            Assert.Contains("inserts during", result.Lines[^1]);
        }
        finally
        {
            await ip.CallAsync("netns", "del", network);
        }
    }
}
