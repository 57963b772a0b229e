using System.CommandLine;
using System.Globalization;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin limit</c>: the limits of accounts and access keys.</summary>
internal static class LimitCommand
{
    public static Command Build() =>
        new("limit", "Limits the requests, bandwidth and storage of accounts and access keys.") { BuildSet(), BuildList(), BuildClear() };

    private static CommandWithExamples BuildSet()
    {
        var command = new CommandWithExamples(
            "set",
            "Sets limits of an account or an access key. They apply to all nodes together.",
            [
                new("A tenant", "cairn admin limit set --account 210987654321 --requests 500 --bandwidth 50MiB --storage 2TiB"),
                new("One application", "cairn admin limit set --key backup-job --bandwidth 20MiB --endpoint http://node1:9000"),
            ])
        {
            Notes = "A limit that you omit stays as it is, and 0 removes a limit. Requests above the rate get 503 SlowDown.",
        };
        Option<long?> requests = new("--requests") { HelpName = "number", Description = "Requests per second." };
        Option<long?> bandwidth = Size("--bandwidth", "Bytes per second for uploads, downloads and copies together, such as 50MiB.");
        Option<long?> storage = Size(
            "--storage", "The total size of the account's buckets, or the size up to which the key may fill each bucket, such as 2TiB.");
        command.Add(requests);
        command.Add(bandwidth);
        command.Add(storage);
        SetChange(command, "Set", parsed => new LimitRequest
        {
            RequestsPerSecond = parsed.GetValue(requests),
            BytesPerSecond = parsed.GetValue(bandwidth),
            StoredBytes = parsed.GetValue(storage),
        });
        return command;
    }

    private static CommandWithExamples BuildClear()
    {
        var command = new CommandWithExamples(
            "clear",
            "Removes all limits of an account or an access key.",
            [new("Through any node", "cairn admin limit clear --key backup-job --endpoint http://node1:9000")]);
        SetChange(command, "Cleared", _ => new LimitRequest { RequestsPerSecond = 0, BytesPerSecond = 0, StoredBytes = 0 });
        return command;
    }

    private static CommandWithExamples BuildList()
    {
        var command = new CommandWithExamples(
            "list",
            "Lists the accounts and access keys that have limits.",
            [new("Through any node", "cairn admin limit list --endpoint http://node1:9000")]);
        Option<bool> json = NamedCommand.Json();
        command.Add(json);
        AdminAction.Set(command, "admin limit list", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            LimitReport[] limits = await client.ListLimitsAsync(cancellationToken);
            IdentityOutput.Write(limits, IdentityJson.Default.LimitReportArray, parsed.GetValue(json), WriteTable);
            return ExitCodes.Success;
        });
        return command;
    }

    private static void SetChange(Command command, string done, Func<ParseResult, LimitRequest> readLimits)
    {
        Option<string?> account = NamedCommand.Text("--account", "id", "The 12-digit ID of the account whose limits change.");
        Option<string?> key = NamedCommand.Text("--key", "key", "The access key whose limits change.");
        command.Add(account);
        command.Add(key);
        AdminAction.Set(command, $"admin limit {command.Name}", async (parsed, endpoint, cancellationToken) =>
        {
            LimitRequest request = readLimits(parsed) with { Account = parsed.GetValue(account), AccessKey = parsed.GetValue(key) };
            if ((request.Account is null) == (request.AccessKey is null))
            {
                Console.Error.WriteLine($"cairn admin limit {command.Name}: specify either --account or --key");
                return ExitCodes.Usage;
            }

            using var client = new AdminClient(endpoint);
            await client.SetLimitsAsync(request, cancellationToken);
            Console.WriteLine($"{done} the limits of {request.Account ?? request.AccessKey}");
            return ExitCodes.Success;
        });
    }

    private static Option<long?> Size(string name, string description) => new(name)
    {
        HelpName = "size",
        Description = description,
        CustomParser = result =>
        {
            if (!ByteSize.TryParse(result.Tokens[0].Value, out long bytes))
            {
                result.AddError($"{name}: expected a whole number of bytes, KiB, MiB, GiB or TiB, such as 50MiB");
            }

            return bytes;
        },
    };

    private static void WriteTable(LimitReport[] limits, TextWriter output)
    {
        TextTable table = new("ACCOUNT", "ACCESS KEY", "REQUESTS", "BANDWIDTH", "STORAGE");
        foreach (LimitReport limit in limits)
        {
            table.Add(
                limit.Account,
                limit.AccessKey ?? "(all)",
                limit.RequestsPerSecond == 0 ? "-" : string.Create(CultureInfo.InvariantCulture, $"{limit.RequestsPerSecond}/s"),
                limit.BytesPerSecond == 0 ? "-" : $"{ByteSize.Format(limit.BytesPerSecond)}/s",
                limit.StoredBytes == 0 ? "-" : ByteSize.Format(limit.StoredBytes));
        }

        table.Write(output);
    }
}
