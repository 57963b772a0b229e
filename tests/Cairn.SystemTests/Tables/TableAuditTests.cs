using System.Text.Json.Nodes;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

[Trait("suite", "system")]
public sealed class TableAuditTests
{
    [Fact]
    [Nodes(2)]
    public async Task A_process_that_serves_only_tables_records_its_calls_without_keys_and_rows()
    {
        using ScratchFolder folder = new();
        string file = folder.Combine("audit.jsonl");
        await using ProcessNode store = await ProcessNode.StartNewAsync();
        await using TableNodeProcess node = new(store);
        await node.StartAsync("--audit-file", file, "--tables-node-id", "first");
        await node.Client.PostAsync("data", new { table = "t", payload = new { card = 1 } });

        await Eventually.HoldsAsync(() => File.ReadAllText(file).EndsWith('\n'));
        string line = Assert.Single(await File.ReadAllLinesAsync(file));
        JsonNode record = JsonNode.Parse(line)!, api = record["api"]!;
        Assert.Equal("first WriteData 200 t", $"{record["node"]} {api["name"]} {api["statusCode"]} {api["parameters"]!["table"]}");
        Assert.DoesNotMatch($"card|{TableClient.Key}|deploymentid", line);
    }

    [Theory]
    [InlineData("--audit-rotation", "daily", "--audit-rotation (CAIRN_AUDIT_ROTATION): 'daily' is not valid")]
    [InlineData("--audit-file", "missing/audit.jsonl", "The audit log cannot be written to")]
    public async Task It_does_not_start_without_the_audit_log_that_was_asked_for(string flag, string value, string message)
    {
        using ScratchFolder folder = new();
        ForeignProgram program = new(CairnExecutable.FilePath, folder.Location, new Dictionary<string, string>
        {
            ["CAIRN_TABLES_STORE"] = $"http://127.0.0.1:{FreePorts.Pick()}",
            ["CAIRN_TABLES_STORE_ACCESS_KEY"] = "access",
            ["CAIRN_TABLES_STORE_SECRET_KEY"] = "secret-of-the-store",
        });

        ProgramResult result = await program.RunAsync(["tables", flag, value]);
        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(message, result.Errors);
    }
}
