using System.Text.Json;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>The operations that <c>cairn bench</c> counts against a real node. Rates are not checked.</summary>
[Trait("suite", "system")]
public sealed class BenchCommandTests
{
    [Fact]
    public async Task Without_credentials_the_requests_are_anonymous_and_a_refusal_names_the_remedy()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1 });
        ForeignProgram program = new(CairnExecutable.FilePath, node.HomeFolder, new Dictionary<string, string>());

        ProgramResult result = await program.RunAsync(["bench", "--endpoint", node.Endpoint.ToString()]);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains("not signed. Set AWS_ACCESS_KEY_ID", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fixed_amount_of_work_is_counted_completely()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1 });
        var environment = new Dictionary<string, string> { ["CAIRN_ROOT_USER"] = node.AccessKey, ["CAIRN_ROOT_PASSWORD"] = node.SecretKey };
        var program = new ForeignProgram(CairnExecutable.FilePath, node.HomeFolder, environment);
        const string Reads = "get --objects 3 --operations 21 --verify";
        foreach (string work in new[] { "put --operations 21", "put --objects 21", Reads, $"{Reads} --reconnect --unique" })
        {
            ProgramResult result = await program.RunAsync(
                $"bench --endpoint http://127.0.0.1:{node.Port} --json -c 8 --duration 1m --op {work}".Split(' '), TimeSpan.FromMinutes(2));

            Assert.True(result.ExitCode == 0, result.Errors);
            using JsonDocument report = JsonDocument.Parse(result.Output);
            Assert.Equal(21, report.RootElement.GetProperty("operations").GetInt32());
        }
    }
}
