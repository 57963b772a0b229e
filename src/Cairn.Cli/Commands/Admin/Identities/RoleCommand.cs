using System.CommandLine;
using Cairn.Cli.Input;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin.Identities;

/// <summary><c>cairn admin role</c>: permissions that users and workloads assume temporarily.</summary>
internal static class RoleCommand
{
    private const string AnyNode = "--endpoint http://node1:9000";

    public static Command Build() => new("role", "Manages roles, which grant temporary permissions.")
    {
        BuildPut(),
        BuildList(),
        NamedCommand.Build(
            "role remove",
            "Removes a role and ends its sessions.",
            "reader",
            "Removed",
            static (client, name, token) => client.RemoveRoleAsync(name, token)),
    };

    private static CommandWithExamples BuildPut()
    {
        CommandWithExamples command = new(
            "put",
            "Creates or replaces a role.",
            [new("For downloads", $"cairn admin role put reader --trust-file trust.json --policy readonly {AnyNode}")])
        {
            Notes = "Once an account has had a role, AssumeRole refuses unknown role names.",
        };
        Argument<string> name = NamedCommand.Name();
        Option<string?> trust = NamedCommand.Text("--trust-file", "file", "The policy that says who may assume it.");
        trust.Required = true;
        Option<string[]> policies = NamedCommand.List("--policy", "name", "A policy to attach.");
        Option<string?> inline = NamedCommand.Text("--policy-file", "file", "An additional, inline policy.");
        Option<string?> description = NamedCommand.Text("--description", "text", "The purpose of the role.");
        Option<int?> duration = new("--max-session-duration")
        {
            Description = "The longest session, from 3600 to 43200. A new role gets 43200; others keep their value.",
            HelpName = "seconds",
        };
        command.Add(name);
        foreach (Option option in (Option[])[trust, policies, inline, description, duration])
        {
            command.Add(option);
        }

        ReportedAction.Set(command, "admin role put", mayOnlyGrant: true, action: async (parsed, client, token) =>
        {
            RoleRequest role = new()
            {
                Name = parsed.GetRequiredValue(name),
                Trust = await PolicyInput.ReadAsync(parsed.GetValue(trust), token),
                Policies = parsed.GetValue(policies) ?? [],
                Policy = await PolicyInput.ReadAsync(parsed.GetValue(inline), token),
                Description = parsed.GetValue(description),
                MaxSessionSeconds = parsed.GetValue(duration),
            };
            await client.PutRoleAsync(role, token);
            return $"Stored {role.Name}";
        });
        return command;
    }

    private static CommandWithExamples BuildList()
    {
        CommandWithExamples command = new(
            "list", "Lists all roles.", [new("With their trust policies", $"cairn admin role list --json {AnyNode}")]);
        Option<bool> json = NamedCommand.Json();
        command.Add(json);
        AdminAction.Set(command, "admin role list", async (parsed, target, cancellationToken) =>
        {
            using AdminClient client = new(target);
            RoleReport[] roles = await client.ListRolesAsync(cancellationToken);
            IdentityOutput.Write(
                roles, IdentityJson.Default.RoleReportArray, parsed.GetValue(json), IdentityOutput.WriteRoles);
            return ExitCodes.Success;
        });
        return command;
    }
}
