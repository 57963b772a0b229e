using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Lifecycle;

/// <summary>A store without its console is better than none.</summary>
[Trait("suite", "system")]
public sealed class ConsolePortTests
{
    [Fact]
    public async Task A_node_whose_settings_give_the_port_of_the_console_to_the_S3_API_starts_without_a_console()
    {
        string command =
            $"exec {CairnExecutable.FilePath} server --address $CAIRN_ADDRESS --console-address $CAIRN_ADDRESS 'drive{{1...4}}'";
        await using ProcessNode node = await ProcessNode.StartNewAsync(
            new ProcessNodeOptions { Command = ["sh", "-c", command], DriveCount = 0 });
        Assert.Equal(1, node.CountInLog("The web console is not available on this node."));
        Assert.Equal(0, await node.StopAsync());
    }
}
