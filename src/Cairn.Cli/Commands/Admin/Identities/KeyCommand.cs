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
        var command = new Command("key", "Makes further access keys for users and applications, and takes them back.");
        command.Add(BuildCreate());
        command.Add(BuildList());
        command.Add(BuildShow());
        command.Add(KeyUsageCommand.Build());
        command.Add(BuildEdit());
        command.Add(NamedCommand.Build(
            "key remove",
            "Removes an access key. What signs with it is refused from now on.",
            "BACKUP",
            "Removed",
            static (client, name, token) => client.RemoveKeyAsync(name, token)));
        command.Add(NamedCommand.Build(
            "key enable",
            "Lets an access key sign again.",
            "BACKUP",
            "Enabled",
            static (client, name, token) => client.EnableKeyAsync(name, token)));
        command.Add(NamedCommand.Build(
            "key disable",
            "Refuses what is signed with an access key, until it is enabled again.",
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
            "Ends temporary keys that were issued until now. New ones can be asked for at once, unless the user is disabled.",
            [
                new("Of a user", $"cairn admin key revoke-sessions --user alice {AnyNode}"),
                new("Of somebody from an identity provider", $"cairn admin key revoke-sessions --user keycloak/8f2c {AnyNode}"),
                new("Of all its users", $"cairn admin key revoke-sessions --user keycloak/ {AnyNode}"),
                new("Everybody's", $"cairn admin key revoke-sessions --all {AnyNode}"),
            ]);
        Option<string?> user = NamedCommand.Text("--user", "name", "Whose temporary keys to end.");
        var all = new Option<bool>("--all") { Description = "End those of everybody." };
        command.Add(user);
        command.Add(all);
        command.Validators.Add(result =>
        {
            if ((result.GetValue(user) is null) == !result.GetValue(all))
            {
                result.AddError("Give either --user or --all.");
            }
        });
        AdminAction.Set(command, "admin key revoke-sessions", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            await client.RevokeSessionsAsync(parsed.GetValue(user), cancellationToken);
            Console.WriteLine($"Ended the sessions of {parsed.GetValue(user) ?? "everybody"}");
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildCreate()
    {
        var command = new CommandWithExamples(
            "create",
            "Makes an access key, and shows its secret key once.",
            [
                new("For a user", $"cairn admin key create --user alice {AnyNode}"),
                new(
                    "For an application that may do less than its owner",
                    $"cairn admin key create --user alice --policy-file backup.json --description restic {AnyNode}"),
                new("For whoever asks, until tomorrow", $"cairn admin key create --expires 1d {AnyNode}"),
            ]);
        Option<string?> user = NamedCommand.Text("--user", "name", "Whose key it is; by default of whoever asks.");
        Option<string?> name = NamedCommand.Text("--new-access-key", "key", "The access key; by default the server makes one up.");
        Option<bool> json = NamedCommand.Json();
        command.Add(user);
        command.Add(name);
        command.Add(json);
        Func<ParseResult, CancellationToken, Task<KeyRequest>> read = AddDetails(command, "Without it the server makes one.");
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
            "Changes what an access key may do, its end, its description or its secret key.",
            [
                new("Another secret key", $"cairn admin key edit BACKUP --secret-file new.txt {AnyNode}"),
                new("No end any more", $"cairn admin key edit BACKUP --clear expires {AnyNode}"),
            ]);
        Argument<string> name = NamedCommand.Name("KEY");
        Option<string[]> clear = NamedCommand.List("--clear", "policy|expires|description", "Take this away.");
        clear.AcceptOnlyFromAmong("policy", "expires", "description");
        command.Add(name);
        command.Add(clear);
        Func<ParseResult, CancellationToken, Task<KeyRequest>> read = AddDetails(command, "Without it the secret key stays.");
        AdminAction.Set(command, "admin key edit", async (parsed, target, cancellationToken) =>
        {
            KeyRequest request = await read(parsed, cancellationToken);
            using var client = new AdminClient(target);
            await client.EditKeyAsync(
                request with { AccessKey = parsed.GetValue(name), Clear = parsed.GetValue(clear) ?? [] }, cancellationToken);
            Console.WriteLine($"Changed {parsed.GetValue(name)}");
            return ExitCodes.Success;
        });
        return command;
    }

    /// <summary>Adds the options that new and changed keys have in common, and returns what reads them.</summary>
    private static Func<ParseResult, CancellationToken, Task<KeyRequest>> AddDetails(Command command, string withoutSecret)
    {
        Option<string?> policy = NamedCommand.Text(
            "--policy-file", "file", "A policy that says what the key may do at most; its owner's policies count, too.");
        Option<string?> description = NamedCommand.Text("--description", "text", "What the key is for.");
        Option<string?> secret = SecretInput.Build(withoutSecret);
        Option<DateTimeOffset?> expires = ExpiryOption.Build();
        foreach (Option option in (Option[])[policy, description, secret, expires])
        {
            command.Add(option);
        }

        return async (parsed, cancellationToken) => new KeyRequest
        {
            SecretKey = await SecretInput.ReadAsync(parsed.GetValue(secret), cancellationToken),
            Policy = parsed.GetValue(policy) is { } file
                ? Parse(file, await TextInput.ReadAsync(file, cancellationToken))
                : null,
            Description = parsed.GetValue(description),
            Expires = parsed.GetValue(expires),
        };
    }

    private static JsonElement Parse(string file, byte[] json)
    {
        try
        {
            return JsonElement.Parse(json);
        }
        catch (JsonException failure)
        {
            throw new IOException($"{file} is not valid JSON: {failure.Message}");
        }
    }

    private static CommandWithExamples BuildList()
    {
        var command = new CommandWithExamples(
            "list",
            "Lists the access keys, without their secret keys.",
            [
                new("Of a user", $"cairn admin key list --user alice {AnyNode}"),
                new("All, for a script", $"cairn admin key list --json {AnyNode}"),
            ]);
        Option<string?> user = NamedCommand.Text("--user", "name", "Only this user's.");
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
            "Shows an access key with its own policy, without its secret key.",
            [new("Through any node", $"cairn admin key show BACKUP {AnyNode}")]);
        Argument<string> name = NamedCommand.Name("KEY");
        command.Add(name);
        AdminAction.Set(command, "admin key show", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            KeyReport[] keys = await client.ListKeysAsync(cancellationToken);
            if (keys.FirstOrDefault(known => known.AccessKey == parsed.GetValue(name)) is not { } key)
            {
                await Console.Error.WriteLineAsync($"cairn admin key show: there is no access key {parsed.GetValue(name)}");
                return ExitCodes.Failure;
            }

            Console.WriteLine(JsonSerializer.Serialize(key, IdentityJson.Default.KeyReport));
            return ExitCodes.Success;
        });
        return command;
    }
}
