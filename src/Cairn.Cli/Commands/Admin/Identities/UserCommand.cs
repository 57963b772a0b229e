using System.CommandLine;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Identities;

/// <summary><c>cairn admin user</c>: who may sign in besides root.</summary>
internal static class UserCommand
{
    private const string AnyNode = "--endpoint http://node1:9000";

    public static Command Build()
    {
        var command = new Command("user", "Manages users and their permissions.");
        command.Add(BuildAdd());
        command.Add(BuildList());
        command.Add(BuildShow());
        command.Add(NamedCommand.Build(
            "user remove",
            "Removes a user, together with the user's access keys and group memberships.",
            "alice",
            "Removed",
            static (client, name, token) => client.RemoveUserAsync(name, token)));
        command.Add(NamedCommand.Build(
            "user enable",
            "Enables a user and its access keys again.",
            "alice",
            "Enabled",
            static (client, name, token) => client.EnableUserAsync(name, token)));
        command.Add(NamedCommand.Build(
            "user disable",
            "Disables a user and all its access keys.",
            "alice",
            "Disabled",
            static (client, name, token) => client.DisableUserAsync(name, token)));
        command.Add(BuildSetPolicy());
        return command;
    }

    private static CommandWithExamples BuildAdd()
    {
        var command = new CommandWithExamples(
            "add",
            "Adds a user with an access key, and shows its secret key once.",
            [
                new("A user who may read and write everything", $"cairn admin user add alice --policy readwrite {AnyNode}"),
                new("With a secret key that an application already uses", $"cairn admin user add backup --secret-file key.txt {AnyNode}"),
                new("Valid for 90 days, with JSON output for a script", $"cairn admin user add guest --expires 90d --json {AnyNode}"),
            ]);
        Argument<string> name = NamedCommand.Name();
        Option<string[]> policies = NamedCommand.List("--policy", "name", "A policy to attach (see admin policy list).");
        Option<string?> accessKey = NamedCommand.Text("--new-access-key", "key", "The access key (default: the user's name).");
        Option<string?> secret = SecretInput.Build("If omitted, the server generates one.");
        var noKey = new Option<bool>("--no-key") { Description = "Do not create an access key." };
        Option<DateTimeOffset?> expires = ExpiryOption.Build();
        Option<bool> json = NamedCommand.Json();
        command.Add(name);
        foreach (Option option in (Option[])[policies, accessKey, secret, noKey, expires, json])
        {
            command.Add(option);
        }

        AdminAction.Set(command, "admin user add", async (parsed, target, cancellationToken) =>
        {
            var request = new UserRequest
            {
                Name = parsed.GetRequiredValue(name),
                Policies = parsed.GetValue(policies) ?? [],
                AccessKey = parsed.GetValue(accessKey),
                SecretKey = await SecretInput.ReadAsync(parsed.GetValue(secret), cancellationToken),
                HasNoKey = parsed.GetValue(noKey),
                Expires = parsed.GetValue(expires),
            };
            using var client = new AdminClient(target);
            KeyReceipt receipt = await client.AddUserAsync(request, cancellationToken);
            IdentityOutput.Write(receipt, IdentityJson.Default.KeyReceipt, parsed.GetValue(json), IdentityOutput.WriteReceipt);
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildList()
    {
        var command = new CommandWithExamples(
            "list",
            "Lists all users with their policies, groups and access keys.",
            [new("As a table", $"cairn admin user list {AnyNode}"), new("For a script", $"cairn admin user list --json {AnyNode}")]);
        Option<bool> json = NamedCommand.Json();
        command.Add(json);
        AdminAction.Set(command, "admin user list", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            UserReport[] users = await client.ListUsersAsync(cancellationToken);
            IdentityOutput.Write(users, IdentityJson.Default.UserReportArray, parsed.GetValue(json), IdentityOutput.WriteUsers);
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildShow()
    {
        var command = new CommandWithExamples(
            "show", "Shows one user.", [new("Through any node", $"cairn admin user show alice {AnyNode}")]);
        Argument<string> name = NamedCommand.Name();
        Option<bool> json = NamedCommand.Json();
        command.Add(name);
        command.Add(json);
        AdminAction.Set(command, "admin user show", async (parsed, target, cancellationToken) =>
        {
            using var client = new AdminClient(target);
            UserReport[] users = await client.ListUsersAsync(cancellationToken);
            if (users.FirstOrDefault(known => known.Name == parsed.GetValue(name)) is not { } user)
            {
                Console.Error.WriteLine($"cairn admin user show: there is no user {parsed.GetValue(name)}");
                return ExitCodes.Failure;
            }

            IdentityOutput.Write(
                user,
                IdentityJson.Default.UserReport,
                parsed.GetValue(json),
                static (one, output) => IdentityOutput.WriteUsers([one], output));
            return ExitCodes.Success;
        });
        return command;
    }

    private static CommandWithExamples BuildSetPolicy()
    {
        var command = new CommandWithExamples(
            "set-policy",
            "Replaces the policies that are attached to a user.",
            [
                new("Allow only reading", $"cairn admin user set-policy alice readonly {AnyNode}"),
                new("Detach all policies; those of the user's groups still apply", $"cairn admin user set-policy alice {AnyNode}"),
            ]);
        Argument<string> name = NamedCommand.Name();
        var policies = new Argument<string[]>("POLICY")
        {
            Arity = ArgumentArity.ZeroOrMore,
            Description = "The policy names (see admin policy list).",
        };
        command.Add(name);
        command.Add(policies);
        ReportedAction.Set(command, "admin user set-policy", mayOnlyGrant: true, action: async (parsed, client, token) =>
        {
            string[] names = parsed.GetValue(policies) ?? [];
            await client.SetUserPoliciesAsync(
                new UserRequest { Name = parsed.GetRequiredValue(name), Policies = names }, token);
            return $"{parsed.GetValue(name)} has {(names.Length == 0 ? "no policy" : string.Join(", ", names))}";
        });
        return command;
    }
}
