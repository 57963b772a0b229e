using System.CommandLine;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Diagnostics;

/// <summary><c>cairn admin logs</c>: the latest log entries of all nodes.</summary>
internal static class LogsCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "logs",
            "Prints the latest log entries of all nodes, oldest first.",
            [
                new("The last 100 entries", "cairn admin logs --endpoint http://node1:9000"),
                new("Warnings and errors, including new ones", "cairn admin logs --level warning --follow"),
            ])
        {
            Notes = "Each node keeps its last 2,000 entries in memory until it stops. The exit code is 4 if a node did not respond.",
        };
        var follow = new Option<bool>("--follow") { Description = "Keep printing new entries until the command is stopped." };
        command.Add(follow);
        QueryOptions query = new QueryOptions(command).Search().Period()
            .Text("--level", "level", "The minimum level to print: debug, information, warning or error.")
            .Text("--limit", "count", "How many earlier entries to print (default: 100; up to 2000).");
        EntryOutput.Set(command, async (parsed, client, output, cancellationToken) =>
        {
            if (!parsed.GetValue(follow))
            {
                LogReport latest = await client.GetLogAsync(query.Read(parsed), cancellationToken);
                Write(latest, output);
                return latest.Missing.Count == 0 ? ExitCodes.Success : ExitCodes.Findings;
            }

            await foreach (LogReport report in client.FollowLogAsync(query.Read(parsed), cancellationToken))
            {
                Write(report, output);
            }

            return ExitCodes.Success;
        });
        return command;
    }

    private static void Write(LogReport report, EntryOutput output)
    {
        if (report.Omitted > 0)
        {
            EntryOutput.Note($"Earlier entries not shown: {report.Omitted}.");
        }

        output.Write(report.Lines);
        output.NoteMissing(report.Missing);
    }
}
