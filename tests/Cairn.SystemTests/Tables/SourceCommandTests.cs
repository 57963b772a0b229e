using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Cairn.SystemTests.Events;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>The messages and exit codes of <c>cairn sql source</c>.</summary>
[Trait("suite", "system")]
public sealed class SourceCommandTests : IDisposable
{
    private readonly ScratchFolder _home = new();
    private readonly TableClient _tables = new(FreePorts.Pick());
    private readonly Dictionary<string, string> _environment = new() { ["TABLES_API_KEY"] = TableClient.Key };

    [Fact]
    public async Task The_advice_of_each_failure_leads_to_a_running_source()
    {
        using MockKafka kafka = new();
        kafka.CreateTopic("orders", 1);
        await using ProcessNode node = await ProcessNode.StartNewAsync(new() { Environment = _tables.NodeEnvironment });
        await Eventually.HoldsAsync(_tables.IsHealthyAsync);
        _environment["AWS_ACCESS_KEY_ID"] = node.AccessKey;
        _environment["AWS_SECRET_ACCESS_KEY"] = node.SecretKey;
        string add = $"add shop --brokers {kafka.Address} --topic orders --table orders";

        await ExpectAsync("status shop", 1, "There is no source shop");
        await ExpectAsync("status .", 2, "expected the name of a source");
        await ExpectAsync($"{add} --sasl-password secret", 2, "use --sasl-password-file");
        await ExpectAsync(add, 1, "This command used TABLES_API_KEY. Unset it");
        _environment.Remove("TABLES_API_KEY");
        await ExpectAsync($"{add} --time at:millis", 1, "with the unit s, ms, us or ns");
        await ExpectAsync($"{add} --dry-run", 0, "Nothing was changed");
        await ExpectAsync($"{add} --key a --key b --metadata", 0, "orders_rejected");
        await ExpectAsync("status shop", 0, "--format json --key a --key b --metadata");
        await ExpectAsync("pause shop --json", 0, "\"success\": true");
        await ExpectAsync("status shop", 0, "paused");

        await new Kcat(kafka.Address, "orders").ProduceAsync(0, ["""{"n": 1}"""]);
        kafka.DeleteMessages("orders", 0, before: 1);
        await Eventually.HoldsAsync(async () => (await RunAsync("status shop")).ExitCode == 4);
        await ExpectAsync("resume shop", 1, "cairn sql source resume shop --start earliest");
        await ExpectAsync("resume shop --start earliest", 0, "One partition continues");
        await ExpectAsync("status shop", 0, "running");
        await ExpectAsync("remove shop", 0, "Removed");
        await ExpectAsync("list", 0, "There are no sources");
    }

    [Fact]
    public async Task A_server_without_the_routes_is_reported_as_an_older_release()
    {
        ProgramResult result = await RunWithResponseAsync("pause shop", 404, """{"error": "No such route."}""");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("does not support Kafka sources. Upgrade it.", result.Errors);
    }

    [Fact]
    public async Task A_command_without_credentials_says_so_instead_of_repeating_the_advice_for_http_clients()
    {
        _environment.Remove("TABLES_API_KEY");
        ProgramResult result = await RunWithResponseAsync("list", 401, """{"error": "Send an API key in the header X-API-Key."}""");
        Assert.Equal(1, result.ExitCode);
        Assert.Matches("^cairn sql: found no credentials.*TABLES_API_KEY", result.Errors);
    }

    [Theory]
    [InlineData("--dry-run")]
    [InlineData("--key a")]
    public async Task A_server_that_would_ignore_an_option_is_not_asked_to_add_the_source(string option)
    {
        ProgramResult result = await RunWithResponseAsync($"add s --brokers b:1 --topic t --table t {option}", 200, """{"sources": []}""");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("neither mappings nor a dry run", result.Errors);
    }

    [Theory]
    [InlineData("list", 0)]
    [InlineData("status shop", 4)]
    [InlineData("status shop --json", 4)]
    public async Task The_text_of_a_broker_cannot_control_the_terminal(string command, int exitCode)
    {
        const string Text = "down\\u001b[2J\\r\u009b\u202e";
        const string Source = $$"""
            {"name": "shop", "table": "t", "rejected_table": "r", "topic": "t", "brokers": "b:1", "state": "failing",
             "error": "{{Text}}", "rows": 0, "rejected": 0, "partitions": [{"partition": 0, "offset": 0}]}
            """;
        string response = command == "list" ? $$"""{"sources": [{{Source}}]}""" : Source;

        ProgramResult result = await RunWithResponseAsync(command, 200, response);
        Assert.Equal(exitCode, result.ExitCode);
        Assert.DoesNotMatch("[^ -~\n]", result.Output);
        if (command.EndsWith("--json", StringComparison.Ordinal))
        {
            Assert.True(JsonNode.DeepEquals(JsonNode.Parse(response), JsonNode.Parse(result.Output)));
        }
        else
        {
            Assert.Contains(@"down\u{1b}[2J", result.Output);
            Assert.Contains("unknown", result.Output);
        }
    }

    public void Dispose()
    {
        _tables.Dispose();
        _home.Dispose();
    }

    private Task<ProgramResult> RunAsync(string command) =>
        new ForeignProgram(CairnExecutable.FilePath, _home.Location, _environment)
            .RunAsync(["sql", "source", .. command.Split(' '), "--endpoint", _tables.Address]);

    private async Task ExpectAsync(string command, int exitCode, string text)
    {
        ProgramResult result = await RunAsync(command);
        Assert.True(result.ExitCode == exitCode, result.ToString());
        Assert.Contains(text, exitCode == 0 ? result.Output : result.Errors);
    }

    /// <summary>Runs a command against a server that gives the same response to every request.</summary>
    private async Task<ProgramResult> RunWithResponseAsync(string command, int status, string body)
    {
        using HttpListener server = new() { Prefixes = { $"{_tables.Address}/" } };
        server.Start();
        Task<ProgramResult> run = RunAsync(command);
        while (await Task.WhenAny(run, server.GetContextAsync()) is Task<HttpListenerContext> request)
        {
            HttpListenerResponse response = (await request).Response;
            response.StatusCode = status;
            response.KeepAlive = false;
            response.Close(Encoding.UTF8.GetBytes(body), willBlock: true);
        }

        return await run;
    }
}
