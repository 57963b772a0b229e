using System.CommandLine;
using System.Text.Json;
using Cairn.Cli.Input;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Identities;

/// <summary><c>cairn admin key</c>: access keys, and service accounts that may do less than their owner.</summary>
internal static class KeyCommand
{
    private const string AnyNode = "--endpoint http://node1:9000";

    public static Command Build()
    {
        var command = new Command("key", "Creates, changes and revokes access keys for users and applications.");
        command.Add(BuildCreate());
        command.Add(BuildList());
        command.Add(BuildShow());
        command.Add(KeyUsageCommand.Build());
        command.Add(BuildEdit());
        command.Add(NamedCommand.Build(
            "key remove",
            "Removes an access key. Requests signed with it are rejected.",
            "BACKUP",
            "Removed",
            static (client, name, token) => client.RemoveKeyAsync(name, token)));
        command.Add(NamedCommand.Build(
            "key enable",
            "Enables an access key again.",
            "BACKUP",
            "Enabled",
            static (client, name, token) => client.EnableKeyAsync(name, token)));
        command.Add(NamedCommand.Build(
            "key disable",
            "Rejects requests signed with an access key until the key is enabled again.",
            "BACKUP",
            "Disabled",
            static (client, name, token) => client.DisableKeyAsync(name, token)));
        command.Add(BuildRevokeSessions());
        return command;
    }

    private static CommandWithExamples BuildRevokeSessions()
    {
        var command = new CommandWithExamples(
            "revoke-sessions",
            "Revokes the temporary credentials issued so far. Users can request new ones immediately, unless they are disabled.",
            [
                new("For one user", $"cairn admin key revoke-sessions --user alice {AnyNode}"),
                new("For a user of an identity provider", $"cairn admin key revoke-sessions --user keycloak/8f2c {AnyNode}"),
                new("For all users of that provider", $"cairn admin key revoke-sessions --user keycloak/ {AnyNode}"),
                new("For all users", $"cairn admin key revoke-sessions --all {AnyNode}"),
            ]);
        Option<string?> user = NamedCommand.Text("--user", "name", "The user whose temporary credentials to revoke.");
        var all = new Option<bool>("--all") { Description = "Revoke the temporary credentials of all users." };
        command.Add(user);
        command.Add(all);
        command.Validators.Add(result =>
        {
            if ((result.GetValue(user) is null) == !result.GetValue(all))
            {
                result.AddError("Specify either --user or --all.");
            }
        });
        ReportedAction.Set(command, "admin key revoke-sessions", async (parsed, client, cancellationToken) =>
        {
            await client.RevokeSessionsAsync(parsed.GetValue(user), cancellationToken);
            return $"Revoked the sessions of {parsed.GetValue(user) ?? "all users"}";
        });
        return command;
    }

    private static CommandWithExamples BuildCreate()
    {
        var command = new CommandWithExamples(
            "create",
            "Creates an access key, and shows its secret key once.",
            [
                new("For a user", $"cairn admin key create --user alice {AnyNode}"),
                new(
                    "For an application with fewer permissions than its owner",
                    $"cairn admin key create --user alice --policy-file backup.json --description restic {AnyNode}"),
                new("For yourself, valid for one day", $"cairn admin key create --expires 1d {AnyNode}"),
            ]);
        Option<string?> user = NamedCommand.Text("--user", "name", "The owner of the key (default: the caller).");
        Option<string?> name = NamedCommand.Text("--new-access-key", "key", "The access key (default: the server generates one).");
        Option<bool> json = NamedCommand.Json();
        command.Add(user);
        command.Add(name);
        command.Add(json);
        Func<ParseResult, CancellationToken, Task<KeyRequest>> read = AddDetails(command, "If omitted, the server generates one.");
        AdminAction.Set(command, "admin key create", async (parsed, target, cancellationToken) =>
        {
            KeyRequest request = await read(parsed, cancellationToken);
            using var client = new AdminClient(target);
            KeyReceipt receipt = await client.CreateKeyAsync(
                request with { AccessKey = parsed.GetValue(name), User = parsed.GetValue(user) }, cancellationToken);
            IdentityOutput.Write(receipt, IdentityJson.Default.KeyReceipt, parsed.GetValue(json), IdentityOutput.WriteReceipt);
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildEdit()
    {
        var command = new CommandWithExamples(
            "edit",
            "Changes the policy, expiration, description or secret key of an access key.",
            [
                new("Replace the secret key", $"cairn admin key edit BACKUP --secret-file new.txt {AnyNode}"),
                new("Remove the expiration", $"cairn admin key edit BACKUP --clear expires {AnyNode}"),
            ]);
        Argument<string> name = NamedCommand.Name("KEY");
        Option<string[]> clear = NamedCommand.List("--clear", "policy|expires|description", "Clear this property of the key.");
        clear.AcceptOnlyFromAmong("policy", "expires", "description");
        command.Add(name);
        command.Add(clear);
        Func<ParseResult, CancellationToken, Task<KeyRequest>> read = AddDetails(command, "If omitted, the secret key is unchanged.");
        ReportedAction.Set(command, "admin key edit", mayOnlyGrant: true, action: async (parsed, client, token) =>
        {
            KeyRequest request = await read(parsed, token);
            await client.EditKeyAsync(
                request with { AccessKey = parsed.GetValue(name), Clear = parsed.GetValue(clear) ?? [] }, token);
            return $"Changed {parsed.GetValue(name)}";
        });
        return command;
    }

    /// <summary>Adds the options that new and changed keys have in common, and returns what reads them.</summary>
    private static Func<ParseResult, CancellationToken, Task<KeyRequest>> AddDetails(Command command, string withoutSecret)
    {
        Option<string?> policy = NamedCommand.Text(
            "--policy-file", "file", "A policy that limits the key's permissions. The owner's policies also apply.");
        Option<string?> description = NamedCommand.Text("--description", "text", "The purpose of the key.");
        Option<string?> secret = SecretInput.Build(withoutSecret);
        Option<DateTimeOffset?> expires = ExpiryOption.Build();
        foreach (Option option in (Option[])[policy, description, secret, expires])
        {
            command.Add(option);
        }

        return async (parsed, cancellationToken) => new KeyRequest
        {
            SecretKey = await SecretInput.ReadAsync(parsed.GetValue(secret), cancellationToken),
            Policy = await PolicyInput.ReadAsync(parsed.GetValue(policy), cancellationToken),
            Description = parsed.GetValue(description),
            Expires = parsed.GetValue(expires),
        };
    }

    private static CommandWithExamples BuildList()
    {
        var command = new CommandWithExamples(
            "list",
            "Lists the access keys, without their secret keys.",
            [
                new("The keys of one user", $"cairn admin key list --user alice {AnyNode}"),
                new("All keys, for a script", $"cairn admin key list --json {AnyNode}"),
            ]);
        Option<string?> user = NamedCommand.Text("--user", "name", "List only this user's keys.");
        Option<bool> json = NamedCommand.Json();
        command.Add(user);
        command.Add(json);
        AdminAction.Set(command, "admin key list", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            KeyReport[] keys = await client.ListKeysAsync(cancellationToken);
            string? owner = parsed.GetValue(user);
            IdentityOutput.Write(
                [.. keys.Where(key => owner is null || key.User == owner)],
                IdentityJson.Default.KeyReportArray,
                parsed.GetValue(json),
                IdentityOutput.WriteKeys);
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildShow()
    {
        var command = new CommandWithExamples(
            "show",
            "Shows an access key and the key's own policy. The secret key is not shown.",
            [new("Through any node", $"cairn admin key show BACKUP {AnyNode}")]);
        Argument<string> name = NamedCommand.Name("KEY");
        command.Add(name);
        AdminAction.Set(command, "admin key show", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            KeyReport[] keys = await client.ListKeysAsync(cancellationToken);
            if (keys.FirstOrDefault(known => known.AccessKey == parsed.GetValue(name)) is not { } key)
            {
                Console.Error.WriteLine($"cairn admin key show: there is no access key {parsed.GetValue(name)}");
                return ExitCodes.Failure;
            }

            Console.WriteLine(JsonSerializer.Serialize(key, IdentityJson.Default.KeyReport));
            return ExitCodes.Success;
        });
        return command;
    }
}
