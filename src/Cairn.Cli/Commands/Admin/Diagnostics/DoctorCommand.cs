using System.CommandLine;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Diagnostics;

/// <summary><c>cairn admin doctor</c>: what is wrong with the way the nodes are set up.</summary>
internal static class DoctorCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "doctor",
            "Checks the clocks, network, mounts, file systems, certificates and settings of all nodes, and suggests fixes.",
            [new("After installation, or to troubleshoot", "cairn admin doctor --endpoint http://node1:9000")])
        {
            Notes = "The check changes nothing and puts no load on the store. The exit code is 4 if it finds a problem.",
        };
        Option<bool> json = NamedCommand.Json();
        command.Add(json);
        AdminAction.Set(command, "admin doctor", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            DoctorReport report = await client.GetDoctorAsync(cancellationToken);
            IdentityOutput.Write(report, DiagnosticJson.Default.DoctorReport, parsed.GetValue(json), DoctorText.Write);
            return report.Checks.All(check => check.Findings.Count == 0) ? ExitCodes.Success : ExitCodes.Findings;
        });
        return command;
    }
}
