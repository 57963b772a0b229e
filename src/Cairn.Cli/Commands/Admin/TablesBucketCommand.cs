using System.CommandLine;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin tables</c>: controls S3 access to the files of the tables.</summary>
internal static class TablesBucketCommand
{
    public static Command Build()
    {
        CommandWithExamples close = new(
            "close-bucket",
            "Closes the tables bucket to policies that do not name it, such as readwrite.",
            [new("Through any node", "cairn admin tables close-bucket --endpoint http://node1:9000")])
        {
            Notes = "A new store starts with the bucket closed. Closing it is permanent, so run 'cairn admin doctor' first to see who "
                + "would lose access. To give a user access again, name the bucket in that user's policy.",
        };
        AdminAction.Set(close, "admin tables close-bucket", async (_, endpoint, cancellationToken) =>
        {
            using AdminClient client = new(endpoint);
            await client.CloseTablesBucketAsync(cancellationToken);
            Console.WriteLine("The tables bucket is closed to policies that do not name it.");
            return ExitCodes.Success;
        });
        return new Command("tables", "Controls S3 access to the files of SQL tables.") { close };
    }
}
