using System.CommandLine;
using System.Globalization;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin drive</c>: one drive, as all nodes see it.</summary>
internal static class DriveCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "drive",
            "Shows one drive: its state, its partitions, and the errors and latency that each node has seen. "
                + "Pass the drive ID from 'cairn admin layout show'.",
            [new("Through any node", "cairn admin drive 514ef2075b0e4c559a530c2f6d1e8a77 --endpoint http://node1:9000")]);

        // A visible argument would also appear in the usage line of the subcommand.
        var id = new Argument<string>("ID") { Hidden = true };
        Option<bool> json = NamedCommand.Json();
        command.Add(id);
        command.Add(json);
        AdminAction.Set(command, "admin drive", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            DriveReport report = await client.GetDriveAsync(parsed.GetValue(id)!, cancellationToken);
            IdentityOutput.Write(report, DiagnosticJson.Default.DriveReport, parsed.GetValue(json), Write);
            return ExitCodes.Success;
        });
        command.Add(BuildReplace());
        return command;
    }

    private static CommandWithExamples BuildReplace()
    {
        var command = new CommandWithExamples(
            "replace",
            "Formats the empty drive that you have put at the path of a failed one, and starts its rebuild. "
                + "It refuses a folder that is not empty, and a mount point with nothing mounted.",
            [new("Through any node", "cairn admin drive replace 514ef2075b0e4c559a530c2f6d1e8a77 --endpoint http://node1:9000")]);
        var id = new Argument<string>("ID") { Description = "The ID of the failed drive, from 'cairn admin verdict'." };
        command.Add(id);
        AdminAction.Set(command, "admin drive replace", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            await client.ReplaceDriveAsync(parsed.GetValue(id)!, cancellationToken);
            Console.Out.WriteLine("The drive is being rebuilt. 'cairn admin status' shows the progress.");
            return ExitCodes.Success;
        });
        return command;
    }

    private static void Write(DriveReport report, TextWriter output)
    {
        DriveStatus drive = report.Drive;
        output.WriteLine(SafeText.Of($"{drive.Path ?? drive.Id} on {report.Node} is {drive.State}. {drive.Problem}".TrimEnd()));
        output.WriteLine($"It holds shards for {report.Holds} of {report.Partitions} partitions. Statistics since each node started:");
        TextTable table = new("SEEN BY", "ERRORS", "MEAN LATENCY");
        foreach (DriveSighting seen in report.SeenBy)
        {
            table.Add(
                SafeText.Of(seen.Node),
                seen.Errors.ToString(CultureInfo.InvariantCulture),
                seen.MeanCallMs?.ToString("0.0 'ms'", CultureInfo.InvariantCulture) ?? "-");
        }

        table.Write(output);
        MissingText.Write(report.Missing, output);
    }
}
