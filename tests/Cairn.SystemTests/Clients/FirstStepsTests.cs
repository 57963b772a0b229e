using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Cairn.SystemTests.Events;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>Runs the commands of the pages on first steps, leaks and Kafka, and compares their output.</summary>
/// <remarks>
/// Method: the first block of a page starts the store, and each later block runs in a new shell. The test changes only
/// the ports, so that it can run beside other tests.
/// Not checked: the section "Install", which needs a package, indented examples, and output that a page does not show.
/// </remarks>
[Trait("suite", "system")]
public sealed partial class FirstStepsTests : IAsyncDisposable
{
    private const int FirstPortOfPages = 9000;
    private const int TablesPortOfPages = 8081;
    private const int KafkaPortOfPages = 9092;

    // The four nodes of the cluster use the first 40 ports, and the tables use the next three.
    private const int TablesOffset = 40;
    private const string LogName = "first-terminal.log";

    private readonly ScratchFolder _home = new();
    private readonly int _port = FreePorts.Pick(TablesOffset + 3);
    private readonly ForeignProgram _shell;
    private readonly List<Process> _stores = [];
    private MockKafka? _kafka;

    public FirstStepsTests() => _shell = new ForeignProgram("/bin/bash", _home.Location, new Dictionary<string, string>
    {
        ["PATH"] = $"{Path.GetDirectoryName(CairnExecutable.FilePath)}:/usr/bin:/bin",
        ["TABLES_ENDPOINT"] = $"http://{Address(TablesOffset)}",
    });

    [Theory]
    [InlineData("start/first-bucket")]
    [InlineData("start/first-table")]
    [InlineData("access/leaks")]
    public async Task The_commands_of_a_page_print_what_it_shows(string page)
    {
        PageStep[] steps = [.. PageStep.ReadAll($"docs/{page}.md").Where(step => step.Section != "Install")];
        Assert.Contains(steps, step => step.Output.Count > 0);
        await StartAsync($"exec {AddPorts(steps[0].Commands)}");
        foreach (PageStep step in steps[1..])
        {
            await RunAsync(step);
        }

        Assert.DoesNotContain("new drives: 0", ReadLog(), StringComparison.Ordinal);
    }

    [Fact]
    [Nodes(4)]
    public Task The_page_on_a_first_cluster_prints_what_it_shows() =>
        The_commands_of_a_page_print_what_it_shows("start/first-cluster");

    [Fact]
    [Nodes(2)]
    public async Task The_page_on_two_sites_prints_what_it_shows()
    {
        foreach (PageStep step in PageStep.ReadAll("docs/start/first-sites.md"))
        {
            if (step.Commands.Contains("cairn server", StringComparison.Ordinal))
            {
                await StartAsync(LoopbackAddress().Replace(step.Commands, MoveAddress));
            }
            else
            {
                // The third terminal keeps the settings that it has read.
                await RunAsync(_stores.Count == 0 ? step : step with { Commands = $". ./sites.env\n{step.Commands}" });
            }
        }

        Assert.DoesNotContain("not connected yet", ReadLog(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_trial_cluster_names_a_port_that_is_taken_and_does_not_start()
    {
        using TcpListener other = new(IPAddress.Loopback, _port + 10);
        other.Start();
        ProgramResult result = await _shell.RunAsync(["-c", $"cairn dev --port {_port}"]);
        Assert.Equal(3, result.ExitCode);
        Assert.Contains($"port {_port + 10} is not available", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public Task The_page_on_Kafka_leads_from_a_topic_to_a_query()
    {
        ForeignProgram.Require(Kcat.FilePath);
        _kafka = new MockKafka();
        _kafka.CreateTopic("orders", partitions: 2);
        return The_commands_of_a_page_print_what_it_shows("tables/kafka");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Process store in _stores)
        {
            store.Kill(entireProcessTree: true);
            await store.WaitForExitAsync(CancellationToken.None);
            store.Dispose();
        }

        TestContext.Current.TestOutputHelper?.WriteLine(ReadLog());
        _kafka?.Dispose();
        _home.Dispose();
    }

    /// <summary>Starts a store in a terminal of its own, and waits until it is ready.</summary>
    private async Task StartAsync(string commands)
    {
        Process store = _shell.Start(["-c", $"exec >>{LogName} 2>&1\n{commands}"]);
        _stores.Add(store);
        await Eventually.HoldsAsync(() => store.HasExited || ReadLog().Split("\nReady").Length > _stores.Count);
        Assert.False(store.HasExited, "The store has exited instead of becoming ready.");
    }

    private async Task RunAsync(PageStep step)
    {
        string commands = LoopbackAddress().Replace(step.Commands, MoveAddress);
        string[] arguments = ["-e", "-o", "pipefail", "-c", $"exec 2>&1\n{commands}"];
        if (commands is "cairn admin verdict" or "cairn sql source list" || commands.Contains("cat s3://letters", StringComparison.Ordinal))
        {
            // These follow an event after a moment, and the verdict's exit code is 4 while a drive is missing.
            await Eventually.HoldsAsync(async () => Shows(await _shell.RunAsync(arguments), step), step.Output[0]);
            return;
        }

        ProgramResult result = (await _shell.RunAsync(arguments)).EnsureSuccess();
        Assert.True(Shows(result, step), $"The page shows other output for:\n{commands}");
    }

    /// <summary>Whether the output has the lines of the page, one directly after the other. Dates may differ.</summary>
    private static bool Shows(ProgramResult result, PageStep step)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"$ {step.Commands}\n{result.Output}");
        string shown = string.Concat(step.Output.Select(line => $"\n{line}")) + "\n";
        return DateAndTime().Replace($"\n{result.Output}", "DATE")
            .Contains(DateAndTime().Replace(shown, "DATE"), StringComparison.Ordinal);
    }

    private string AddPorts(string command)
    {
        if (command.StartsWith("cairn dev ", StringComparison.Ordinal))
        {
            return $"{command} --port {_port}";
        }

        return $"{command} --address {Address(0)} --console-address {Address(1)} "
            + $"--tables-address {Address(TablesOffset)} --tables-grpc-address {Address(TablesOffset + 1)} "
            + $"--tables-metrics-address {Address(TablesOffset + 2)}";
    }

    private string MoveAddress(Match address)
    {
        int port = int.Parse(address.Groups[1].Value, CultureInfo.InvariantCulture);
        if (port == KafkaPortOfPages)
        {
            return _kafka!.Address;
        }

        int offset = port == TablesPortOfPages ? TablesOffset : port - FirstPortOfPages;
        Assert.InRange(offset, 0, TablesOffset);
        return Address(offset);
    }

    private string Address(int offset) => $"127.0.0.1:{_port + offset}";

    private string ReadLog() => File.Exists(_home.Combine(LogName)) ? File.ReadAllText(_home.Combine(LogName)) : "";

    [GeneratedRegex(@"(?:127\.0\.0\.1|localhost):(\d+)")]
    private static partial Regex LoopbackAddress();

    [GeneratedRegex(@"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d")]
    private static partial Regex DateAndTime();
}
