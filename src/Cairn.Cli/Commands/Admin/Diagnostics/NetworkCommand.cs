using System.CommandLine;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Diagnostics;

/// <summary><c>cairn admin network</c> measures the links between all nodes, and names the slow one.</summary>
internal static class NetworkCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "network",
            "Measures the latency and throughput between all nodes, and names the slow link or node.",
            [
                new("Find the slow link", "cairn admin network --endpoint http://node1:9000"),
                new("Save the values of all links", "cairn admin network --json > network.json"),
            ])
        {
            Notes = "The command fills each link for about a second in each direction, so clients may be slower while it runs. "
                + "The exit code is 4 if it finds an outlier or cannot measure a link.",
        };
        Option<bool> json = NamedCommand.Json();
        command.Add(json);
        AdminAction.Set(command, "admin network", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            NetworkReport report;
            using (ProgressLine line = new(Console.Error, Console.IsErrorRedirected))
            {
                report = await client.MeasureNetworkAsync(progress => line.Show(NetworkText.Describe(progress)), cancellationToken);
            }

            IdentityOutput.Write(report, DiagnosticJson.Default.NetworkReport, parsed.GetValue(json), NetworkText.Write);
            bool isHealthy = report is { Outliers.Count: 0, Unmeasured.Count: 0 } && report.Links.All(link => link.Problem is null);
            return isHealthy ? ExitCodes.Success : ExitCodes.Findings;
        });
        return command;
    }
}
