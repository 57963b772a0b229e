using System.CommandLine;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin inventory</c>: the tables that describe a bucket's objects and their changes.</summary>
internal static class InventoryCommand
{
    private const int DefaultJournalDays = 7;

    public static Command Build() => new("inventory", "Manages the inventory and journal tables of buckets.")
    {
        BuildEnable(),
        BuildStatus(),
        Build("disable", "Deletes a bucket's inventory and journal tables.", [], async (_, client, bucket, cancellationToken) =>
        {
            await client.DeleteMetadataTablesAsync(bucket, cancellationToken);
            Console.WriteLine($"Disabled the inventory and the journal of {bucket}");
            return ExitCodes.Success;
        }),
    };

    private static CommandWithExamples BuildEnable()
    {
        Option<int?> days = new("--journal-days")
        {
            HelpName = "days",
            Description =
                $"How long the journal keeps a record: at least 7, or 0 for no limit (default for a new journal: {DefaultJournalDays}).",
        };
        Option<bool> journalOnly = new("--journal-only") { Description = "Keep no inventory table, and delete an existing one." };
        const string Summary = "Switches on a bucket's inventory and journal tables, or changes their settings.";
        return Build("enable", Summary, [days, journalOnly], async (parsed, client, bucket, cancellationToken) =>
        {
            bool hasInventory = !parsed.GetValue(journalOnly);
            int? expiry = parsed.GetValue(days) == 0 ? null : parsed.GetValue(days) ?? DefaultJournalDays;
            if (await client.FindMetadataStatusAsync(bucket, cancellationToken) is null)
            {
                await client.CreateMetadataTablesAsync(bucket, hasInventory, expiry, cancellationToken);
            }
            else
            {
                if (parsed.GetValue(days) is not null)
                {
                    await client.SetJournalExpiryAsync(bucket, expiry, cancellationToken);
                }

                await client.SetInventoryTableAsync(bucket, hasInventory, cancellationToken);
            }

            Console.WriteLine($"Enabled {(hasInventory ? $"bucket_inventory('{bucket}') and " : "")}bucket_journal('{bucket}')");
            return ExitCodes.Success;
        });
    }

    private static CommandWithExamples BuildStatus()
    {
        Option<bool> json = NamedCommand.Json();
        const string Summary = "Shows whether a bucket's inventory and journal tables are ready, and how far they are behind.";
        return Build("status", Summary, [json], async (parsed, client, bucket, cancellationToken) =>
        {
            if (await client.FindMetadataStatusAsync(bucket, cancellationToken) is not { } status)
            {
                Console.Error.WriteLine($"cairn admin inventory status: {bucket} does not exist or keeps no such tables");
                return ExitCodes.Failure;
            }

            IdentityOutput.Write(status, AdminJson.Default.S3MetadataStatus, parsed.GetValue(json), Write);
            return status.Error is null ? ExitCodes.Success : ExitCodes.Findings;
        });
    }

    private static void Write(S3MetadataStatus status, TextWriter output)
    {
        output.WriteLine($"Inventory  {status.Inventory}");
        output.WriteLine($"Journal    {status.Journal}, {(status.JournalDays is { } days ? $"kept for {days} days" : "no expiry")}");
        output.WriteLine($"Lag        {status.LagSeconds} s");
        if (status.Error is { } error)
        {
            output.WriteLine($"Error      {SafeText.Of(error)}");
        }
    }

    private static CommandWithExamples Build(
        string name, string summary, Option[] options, Func<ParseResult, S3Client, string, CancellationToken, Task<int>> action)
    {
        Argument<string> bucket = NamedCommand.Name("BUCKET");
        var command = new CommandWithExamples(
            name, summary, [new("Through any node", $"cairn admin inventory {name} photos --endpoint http://node1:9000")]) { bucket };
        Array.ForEach(options, command.Add);
        AdminAction.Set(command, $"admin inventory {name}", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new S3Client(endpoint);
            try
            {
                return await action(parsed, client, parsed.GetRequiredValue(bucket), cancellationToken);
            }
            catch (S3Exception refusal)
            {
                Console.Error.WriteLine($"cairn admin inventory {name}: {SafeText.Of(refusal.Message)}");
                return ExitCodes.Failure;
            }
        });
        return command;
    }
}
