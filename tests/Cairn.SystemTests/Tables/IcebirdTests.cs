using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

[Trait("suite", "interop")]
public sealed class IcebirdTests
{
    [Fact]
    public async Task A_JavaScript_reader_gives_our_count_and_sum_after_each_kind_of_change()
    {
        ForeignProgram.Require(RepositoryFolder.Source("Clients", "JavaScript", "node_modules"));
        using TableClient client = new(FreePorts.Pick());
        await using ProcessNode node = await ProcessNode.StartNewAsync(new() { Environment = client.NodeEnvironment });
        await Eventually.HoldsAsync(client.IsHealthyAsync);

        ForeignProgram reader = new(InstalledPrograms.Node, node.AsideFolder, new Dictionary<string, string>());
        ProgramResult result = await reader.CallAsync(
            RepositoryFolder.Source("Clients", "JavaScript", "icebird.mjs"),
            client.Address, TableClient.Key, node.AccessKey, node.SecretKey);

        Measured.Write(result.Output);
        Assert.StartsWith("compaction: 1580 rows", result.Lines[^1]);
    }
}
