using System.CommandLine;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Diagnostics;

/// <summary><c>cairn admin trace</c>: the requests of all nodes as they end.</summary>
internal static class TraceCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "trace",
            "Prints the requests on all nodes as they complete, until the command is stopped.",
            [
                new("All requests", "cairn admin trace --endpoint http://node1:9000"),
                new("Failed requests in a bucket", "cairn admin trace --errors --bucket photos"),
                new("Find the drive that delays slow requests", "cairn admin trace --slower-than 200 --spans"),
            ])
        {
            Notes = "If more requests match than --rate allows, a random sample is printed. "
                + "The numbers of printed and matching requests are reported on standard error.",
        };
        QueryOptions query = new QueryOptions(command).Requests()
            .Flag("--spans", "Show the time spent on authorization, on each drive and on sending.")
            .Text("--rate", "count", "The maximum requests to print per second (default: 50; up to 2000, or 200 with --spans).");
        EntryOutput.Set(command, async (parsed, client, output, cancellationToken) =>
        {
            bool isFirst = true;
            await foreach (TraceReport report in client.TraceAsync(query.Read(parsed), cancellationToken))
            {
                if (isFirst)
                {
                    EntryOutput.Note("Tracing. Press Ctrl+C to stop.");
                    isFirst = false;
                }

                output.NoteMissing(report.Missing);
                output.Write(report.Requests);
                if (report.Matched > report.Requests.Count)
                {
                    EntryOutput.Note($"{report.Requests.Count} of {report.Matched} requests are shown. Add a filter or raise --rate.");
                }
            }

            return ExitCodes.Success;
        });
        return command;
    }
}
