using System.CommandLine;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin capacity</c>: how much room there is, and how much is left.</summary>
internal static class CapacityCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "capacity",
            "Shows the store's capacity for data, and how much of it is used.",
            [new("Through any node", "cairn admin capacity --endpoint http://node1:9000")])
        {
            Notes = "The numbers come from the drives' file systems. If several drives share a file system, it is counted once.",
        };
        Option<bool> json = NamedCommand.Json();
        command.Add(json);
        AdminAction.Set(command, "admin capacity", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            CapacityReport report = await client.GetCapacityAsync(cancellationToken);
            IdentityOutput.Write(report, AdminJson.Default.CapacityReport, parsed.GetValue(json), Write);
            return ExitCodes.Success;
        });
        return command;
    }

    private static void Write(CapacityReport report, TextWriter output)
    {
        var table = new TextTable("", "SIZE", "USED", "FREE");
        table.Add("data", ByteSize.Format(report.Usable), ByteSize.Format(report.Used), ByteSize.Format(report.Usable - report.Used));
        table.Add("drives", ByteSize.Format(report.Raw), ByteSize.Format(report.RawUsed), ByteSize.Format(report.Raw - report.RawUsed));
        table.Write(output);
        if (report.Missing.Count > 0)
        {
            output.WriteLine($"The totals exclude drives of unknown size on {string.Join(", ", report.Missing)}.");
        }
    }
}
