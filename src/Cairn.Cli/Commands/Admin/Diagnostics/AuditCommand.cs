using System.CommandLine;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Diagnostics;

/// <summary><c>cairn admin audit</c>: searches the audit files of all nodes.</summary>
internal static class AuditCommand
{
    private const int PageRecords = 1000;

    public static Command Build()
    {
        var command = new CommandWithExamples(
            "audit",
            "Searches the audit files of all nodes and prints the matching records, newest first.",
            [
                new("Who changed or deleted these objects?", "cairn admin audit --changes --bucket photos --prefix 2024/"),
                new("What administrators did this week", "cairn admin audit --api admin --changes --since 7d"),
            ])
        {
            Notes = """
                Nodes record requests only if they were started with --audit-file. The exit code is 4 if the result may be
                incomplete because a node did not respond, has no audit file, or lost records.
                """,
        };
        QueryOptions query = new QueryOptions(command).Requests().Period();
        var limit = new Option<uint?>("--limit")
        {
            HelpName = "count",
            Description = "The maximum number of records to print (default: 100; 0 for all).",
        };
        command.Add(limit);
        EntryOutput.Set(command, (parsed, client, output, cancellationToken) => PrintAsync(
            client, query.Read(parsed), parsed.GetValue(limit) ?? 100, output, cancellationToken));
        return command;
    }

    private static async Task<int> PrintAsync(
        AdminClient client, (string, string)[] query, uint limit, EntryOutput output, CancellationToken cancellationToken)
    {
        long left = limit == 0 ? long.MaxValue : limit;
        AuditReport? page = null;
        bool isWhole = true;
        do
        {
            page = await client.GetAuditAsync(
                [.. query, ("limit", $"{Math.Min(left, PageRecords)}"), ("from", page?.Next ?? "")], cancellationToken);
            output.Write(page.Requests);
            output.NoteMissing(page.Missing);
            if (page.Lost > 0)
            {
                EntryOutput.Note($"Lost or damaged records in this time range: {page.Lost}.");
            }

            isWhole &= page is { Lost: 0, Missing.Count: 0, Unrecorded.Count: 0 };
            left -= page.Requests.Count;
        }
        while (left > 0 && page.Next is not null);

        if (page.Unrecorded.Count > 0)
        {
            EntryOutput.Note($"There is no audit file on {string.Join(", ", page.Unrecorded)}. "
                + "Start nodes with --audit-file to record requests.");
        }

        return isWhole ? ExitCodes.Success : ExitCodes.Findings;
    }
}
