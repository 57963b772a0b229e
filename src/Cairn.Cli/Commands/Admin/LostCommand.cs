using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Cairn.Cli.Input;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary>
/// <c>cairn admin lost</c>: lists the versions that cannot be read, and gives them up or reverts them.
/// </summary>
internal static class LostCommand
{
    public static Command Build() => new CommandWithExamples(
        "lost",
        "Lists the versions that cannot be read, and gives them up or reverts them.",
        [new("See what is lost", "cairn admin lost list")])
    {
        BuildList(),
        BuildChange(
            "revert",
            "Deletes unreadable versions, and returns their keys to the last readable state.",
            "The unreadable versions will be deleted, and the data that they replaced will reappear."),
        BuildChange(
            "give-up",
            "Deletes unreadable versions.",
            "The unreadable versions will be deleted, with any readable data that they overwrote. In a versioned "
                + "bucket, the previous version becomes current. Bucket replication may pass the delete on. In a lost "
                + "range, missing records will count as deleted, and earlier states may return."),
    };

    private static CommandWithExamples BuildList()
    {
        var command = new CommandWithExamples(
            "list",
            "Lists the versions that are lost, corrupt, undecided, unreachable, unparsable or damaged.",
            [new("See what is lost", "cairn admin lost list"), new("For a script", "cairn admin lost list --json")])
        {
            Notes = """
                The list has what reads, rebuilds and scrubs have found. 'cairn admin heal --verify' searches for more.
                The exit code is 0 if the list is empty, and 4 otherwise.
                """,
        };
        var json = new Option<bool>("--json") { Description = "Write the list as JSON." };
        command.Add(json);
        AdminAction.Set(command, "admin lost list", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            List<LostEntry> entries = await ListAsync(client, cancellationToken);
            if (parsed.GetValue(json))
            {
                Console.WriteLine(JsonSerializer.Serialize(new LostReport(entries), AdminJson.Default.LostReport));
            }
            else
            {
                Write(entries, Console.Out);
            }

            return entries.Count == 0 ? ExitCodes.Success : ExitCodes.Findings;
        });
        return command;
    }

    private static CommandWithExamples BuildChange(string name, string description, string consequence)
    {
        var command = new CommandWithExamples(
            name,
            description,
            [
                new("One version", $"cairn admin lost {name} 5f0c2a9e7b1d4c83"),
                new("All versions on the list", $"cairn admin lost {name} --all"),
            ])
        {
            Notes = "A version that can be read again, or that object lock protects, is never changed.",
        };
        var ids = new Argument<string[]>("ID")
        {
            Arity = ArgumentArity.ZeroOrMore,
            Description = "The IDs that 'cairn admin lost list' shows.",
        };
        var all = new Option<bool>("--all") { Description = "Change every version on the list." };
        var force = new Option<bool>("--force")
        {
            Description = "Proceed despite absent drives, a corrupt or unparsable version, or settings and locks in a lost range.",
        };
        command.Add(ids);
        command.Add(all);
        command.Add(force);
        var confirmation = new Confirmation(command);
        AdminAction.Set(command, $"admin lost {name}", async (parsed, endpoint, cancellationToken) =>
        {
            string[] chosen = parsed.GetValue(ids) ?? [];
            if (parsed.GetValue(all) == (chosen.Length > 0))
            {
                Console.Error.WriteLine($"cairn admin lost {name}: specify either IDs or --all");
                return ExitCodes.Usage;
            }

            using var client = new AdminClient(endpoint);
            chosen = chosen.Length > 0
                ? chosen
                : [.. (await ListAsync(client, cancellationToken)).Select(entry => entry.Id)];
            bool isForced = parsed.GetValue(force);
            string warning = isForced ? " They stay deleted even if a drive with their shards returns." : "";
            if (chosen.Length > 0 && !confirmation.Allows(parsed, consequence + warning))
            {
                return ExitCodes.Failure;
            }

            return name == "revert"
                ? await ChangeAsync(chosen, "reverted", id => client.RevertLostAsync(id, isForced, cancellationToken))
                : await ChangeAsync(chosen, "given up", id => client.GiveUpLostAsync(id, isForced, cancellationToken));
        });
        return command;
    }

    private static async Task<int> ChangeAsync(string[] ids, string outcome, Func<string, Task> change)
    {
        int code = ExitCodes.Success;
        foreach (string id in ids)
        {
            try
            {
                await change(id);
                Console.WriteLine($"{id} was {outcome}.");
            }
            catch (AdminException refusal) when (refusal.Code == "LostVersionKept")
            {
                await Console.Error.WriteLineAsync($"{id} was not {outcome}. {refusal.Message}");
                code = ExitCodes.Failure;
            }
        }

        return code;
    }

    private static async Task<List<LostEntry>> ListAsync(AdminClient client, CancellationToken cancellationToken)
    {
        using var progress = new ProgressLine(Console.Error, Console.IsErrorRedirected);
        LostReport page = await client.ListLostAsync("", cancellationToken);
        List<LostEntry> entries = [.. page.Versions];
        while (page.Next is { } next)
        {
            progress.Show($"{entries.Count} versions found so far");
            page = await client.ListLostAsync(next, cancellationToken);
            entries.AddRange(page.Versions);
        }

        return entries;
    }

    private static void Write(List<LostEntry> entries, TextWriter output)
    {
        if (entries.Count == 0)
        {
            output.WriteLine("No version is known to be lost.");
            return;
        }

        TextTable table = new("ID", "STATE", "WRITTEN", "LAST READABLE", "VERSION", "OBJECT");
        foreach (LostEntry entry in entries)
        {
            string state = entry.IsLocked ? $"{entry.State}, locked" : entry.State;
            string name = SafeText.Of(entry.Name);
            table.Add(entry.Id, state, Format(entry.Written), Format(entry.LastReadable), entry.Version, name);
        }

        table.Write(output);
        output.WriteLine();
        string absent = string.Join(", ", entries.SelectMany(entry => entry.AbsentDrives).Distinct());
        if (absent.Length > 0)
        {
            output.WriteLine($"These offline, recovering or drained drives may hold the missing shards: {absent}");
            output.WriteLine("Wait for them. Only 'cairn salvage' reads a drained drive. If it is gone, revert or give up the version.");
        }

        foreach (LostEntry entry in entries.Where(entry => entry.OtherSite is not null))
        {
            output.WriteLine($"{SafeText.Of(entry.Name)}: {SafeText.Of(entry.OtherSite!)}");
        }

        output.WriteLine("If you have another copy of an object, upload it again instead of changing it here.");
        foreach (LostEntry entry in entries.Where(entry => entry.Remedy is not null))
        {
            output.WriteLine($"{SafeText.Of(entry.Name)}: {entry.Remedy!.Describe()}");
        }
    }

    private static string Format(DateTimeOffset? time) => time?.ToString("u", CultureInfo.InvariantCulture) ?? "-";
}
