using System.CommandLine;
using System.Text.Json;
using Cairn.Cli.Commands.Admin.Identities;
using Cairn.Cli.Output;
using Cairn.Client.Admin;
using Cairn.Client.Admin.Sites;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin site</c>: the sites of a federation, their rules and their conflicts.</summary>
internal static class SiteCommand
{
    private static readonly SiteReportJson Json = SiteReportJson.Default;

    public static Command Build() => new("site", "Shows and manages the sites that this store replicates with.")
    {
        BuildStatus(),
        BuildRules(),
        BuildKeep(),
        BuildConflicts(),
        BuildEntry("restore", "Restores a write from the conflict log to its original key, or to another key."),
        BuildEntry("drop", "Removes an entry from the conflict log of this site."),
        Build(
            "repair", "Starts a full resync: the sites compare all their data and fetch what is missing.", "", async (_, client, token) =>
        {
            RepairReceipt receipt = await client.RepairSitesAsync(token);
            Console.WriteLine("Resync started. 'cairn admin site status' shows its progress.");
            receipt.Unreached.ToList()
                .ForEach(site => Console.WriteLine($"{SafeText.Of(site)} did not respond. Retry when it is back online."));
            return receipt.Unreached.Count == 0 ? ExitCodes.Success : ExitCodes.Failure;
        }),
        NamedCommand.Build(
            "site remove",
            "Removes another site permanently. The remaining sites lose any data that only that site has.",
            "berlin",
            "Removed the site",
            static (client, site, token) => client.RemoveSiteAsync(site, token),
            "SITE"),
        BuildExcuse(),
        BuildLeave(),
    };

    private static CommandWithExamples BuildExcuse()
    {
        Argument<string> site = new("SITE") { Description = "The name or ID of another site." };
        CommandWithExamples command = Build(
            "excuse",
            "Lets lifecycle rules run without waiting for an offline site. Its unsent changes to rules and tags then come too late.",
            " berlin",
            async (parsed, client, token) =>
            {
                await client.ExcuseSiteAsync(parsed.GetRequiredValue(site), token);
                Console.WriteLine("Lifecycle no longer waits for that site. The excuse ends when the other sites have caught up with it.");
                return ExitCodes.Success;
            });
        command.Add(site);
        return command;
    }

    private static CommandWithExamples BuildLeave() => Build(
        "leave",
        "Removes this site from the federation permanently, once another site has all of this site's data. This site keeps its objects.",
        "",
        async (_, client, token) =>
        {
            await client.LeaveFederationAsync(token);
            Console.WriteLine("This site has left the federation and now runs standalone.");
            Console.WriteLine("Its SQL tables, incomplete uploads, event rules and conflict log have no copy at the other sites.");
            return ExitCodes.Success;
        });

    private static CommandWithExamples Build(
        string name, string description, string example, Func<ParseResult, AdminClient, CancellationToken, Task<int>> run)
    {
        CommandWithExamples command = new(
            name, description, [new("Through any node", $"cairn admin site {name}{example} --endpoint http://node1:9000")]);
        AdminAction.Set(command, $"admin site {name}", async (parsed, endpoint, cancellationToken) =>
        {
            using var client = new AdminClient(endpoint);
            return await run(parsed, client, cancellationToken);
        });
        return command;
    }

    private static CommandWithExamples BuildStatus()
    {
        Option<bool> json = NamedCommand.Json();
        CommandWithExamples command =
            Build("status", "Shows all sites, and how far each lags behind this one.", "", async (parsed, client, token) =>
        {
            SiteList sites = await client.ListSitesAsync(token);
            ReplicationReport replication = await client.GetReplicationAsync(token);
            FederationStatus status = await client.GetFederationAsync(token);
            if (parsed.GetValue(json))
            {
                Console.WriteLine(
                    $"{{\"status\": {JsonSerializer.Serialize(status, Json.FederationStatus)}, "
                    + $"\"sites\": {JsonSerializer.Serialize(sites, Json.SiteList)}, "
                    + $"\"replication\": {JsonSerializer.Serialize(replication, Json.ReplicationReport)}}}");
            }
            else
            {
                SiteText.Write(status, sites, replication, Console.Out);
            }

            return ExitCodes.Success;
        });
        command.Add(json);
        return command;
    }

    private static CommandWithExamples BuildRules()
    {
        Option<string?> bucket = NamedCommand.Text("--bucket", "name", "Show or replace this bucket's rules, not the rules for all sites.");
        Option<string?> set = NamedCommand.Text("--set", "json", "Replace the rules; {} removes them.");
        CommandWithExamples command = Build(
            "rules",
            "Shows or replaces the replication rules: mode, strategy, filter, destinations and limits.",
            """ --bucket ledger --set '{"mode": "quorum"}'""",
            async (parsed, client, token) =>
            {
                string name = parsed.GetValue(bucket) ?? "";
                await (parsed.GetValue(set) is { } rules ? client.SetSiteRulesAsync(name, rules, token) : Task.CompletedTask);
                Console.WriteLine(JsonSerializer.Serialize(await client.GetSiteRulesAsync(name, token), Json.JsonElement));
                return ExitCodes.Success;
            });
        command.Add(bucket);
        command.Add(set);
        return command;
    }

    private static CommandWithExamples BuildKeep()
    {
        Argument<string[]> names = new("NAME")
        {
            Description = "A name that 'cairn admin site status' lists as a clash.", Arity = ArgumentArity.ZeroOrMore,
        };
        Option<bool> all = new("--all") { Description = "Keep this site's version of every name that clashes." };
        CommandWithExamples command = Build(
            "keep",
            "Keeps this site's user, key, group, role, policy, account or bucket settings, and replaces its namesake at other sites.",
            " user/ana policy/reports",
            async (parsed, client, token) =>
            {
                IReadOnlyList<string> chosen = parsed.GetValue(names) ?? [];
                if (parsed.GetValue(all) == (chosen.Count > 0))
                {
                    Console.Error.WriteLine("cairn admin site keep: specify either names or --all");
                    return ExitCodes.Usage;
                }

                if (chosen.Count == 0)
                {
                    chosen = (await client.GetFederationAsync(token)).Clashes ?? [];
                }

                IReadOnlyList<string> kept = (await client.KeepSiteNamesAsync(chosen, token)).Names;
                if (kept.Count == 0)
                {
                    Console.Error.WriteLine("cairn admin site keep: these names no longer clash");
                    return ExitCodes.Failure;
                }

                Console.WriteLine($"Kept this site's version of {SafeText.Of(string.Join(", ", kept))}.");
                Console.WriteLine(
                    "The other sites replace theirs, and a replaced user loses all keys, groups and roles.");
                Console.WriteLine("A join continues when 'cairn admin site status' lists no more clashes.");
                return ExitCodes.Success;
            });
        command.Add(names);
        command.Add(all);
        return command;
    }

    private static CommandWithExamples BuildConflicts()
    {
        Option<string?> bucket = NamedCommand.Text("--bucket", "name", "List only the conflicts in this bucket.");
        Option<bool> json = NamedCommand.Json();
        CommandWithExamples command =
            Build("conflicts", "Lists the conflict log: writes that another write superseded.", "", async (parsed, client, token) =>
        {
            List<ConflictReport> all = [];
            for (string? from = ""; from is not null;)
            {
                (IReadOnlyList<ConflictReport> page, from) = await client.ListConflictsAsync(parsed.GetValue(bucket) ?? "", from, token);
                all.AddRange(page);
            }

            IdentityOutput.Write(new ConflictList(all, null), Json.ConflictList, parsed.GetValue(json), SiteText.Write);
            return ExitCodes.Success;
        });
        command.Add(bucket);
        command.Add(json);
        return command;
    }

    private static CommandWithExamples BuildEntry(string name, string description)
    {
        bool restores = name == "restore";
        Argument<string> path = new("BUCKET/KEY") { Description = "The object." };
        Argument<string> id = new("ID") { Description = "The entry's ID from 'cairn admin site conflicts'." };
        Option<string?> target = NamedCommand.Text("--as", "key", "Restore to this key in the same bucket, to inspect the entry.");
        CommandWithExamples command =
            Build(name, description, " photos/a.jpg 019b57d2c1f00000a3c1e07b5d92f468", async (parsed, client, token) =>
        {
            if (parsed.GetRequiredValue(path).Split('/', 2) is not [string bucket, { Length: > 0 } key])
            {
                Console.Error.WriteLine($"cairn admin site {name}: BUCKET/KEY: expected a bucket, a slash and a key");
                return ExitCodes.Usage;
            }

            await (restores
                ? client.RestoreConflictAsync(bucket, key, parsed.GetRequiredValue(id), parsed.GetValue(target) ?? "", token)
                : client.DropConflictAsync(bucket, key, parsed.GetRequiredValue(id), token));
            Console.WriteLine(restores ? $"Wrote {SafeText.Of($"{bucket}/{parsed.GetValue(target) ?? key}")}" : "Dropped the entry");
            return ExitCodes.Success;
        });
        command.Add(path);
        command.Add(id);
        if (restores)
        {
            command.Add(target);
        }

        return command;
    }
}
