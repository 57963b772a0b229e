using System.Text.Json.Nodes;
using Cairn.Client.Admin;

namespace Cairn.Cli.Mc;

/// <summary><c>mc admin user</c>. As in MinIO, a user has an access key with the user's own name.</summary>
internal static class McUsers
{
    /// <summary>An existing user gets the new secret and is enabled, so a setup script can run again.</summary>
    public static async Task AddAsync(McSession session)
    {
        string name = session.ReadOperand(1);
        UserRequest user = new()
        {
            Name = name,
            AccessKey = name,
            SecretKey = session.ReadOperand(2),
            Policies = [.. session.Operands.Skip(3)],
        };
        AdminClient admin = await session.OpenAdminAsync();
        try
        {
            await admin.AddUserAsync(user, session.Token);
        }
        catch (AdminException exists) when (exists.Code == "UserExists")
        {
            await UpdateAsync(admin, user, session.Token);
        }

        session.Report.Print(
            $"Added user `{name}` successfully.", new() { ["accessKey"] = name, ["userStatus"] = "enabled" });
    }

    public static async Task ChangeAsync(McSession session)
    {
        AdminClient admin = await session.OpenAdminAsync();
        string name = session.Operands[1];
        (string result, Task change) = session.Verb switch
        {
            "enable" => ("Enabled", admin.EnableUserAsync(name, session.Token)),
            "disable" => ("Disabled", admin.DisableUserAsync(name, session.Token)),
            _ => ("Removed", admin.RemoveUserAsync(name, session.Token)),
        };
        await change;
        session.Report.Print($"{result} user `{name}` successfully.", new() { ["accessKey"] = name });
    }

    public static async Task ListAsync(McSession session)
    {
        AdminClient admin = await session.OpenAdminAsync();
        foreach (UserReport user in await admin.ListUsersAsync(session.Token))
        {
            JsonObject fields = Describe(user);
            session.Report.Print($"{fields["userStatus"],-9}  {user.Name,-20}  {fields["policyName"],-20}", fields);
        }
    }

    public static async Task ShowAsync(McSession session)
    {
        UserReport user = await GetAsync(await session.OpenAdminAsync(), session.Operands[1], session.Token);
        JsonObject fields = Describe(user);
        string[] lines =
        [
            $"AccessKey: {user.Name}",
            $"Status: {fields["userStatus"]}",
            $"PolicyName: {fields["policyName"]}",
            $"MemberOf: [{string.Join(' ', user.Groups)}]",
        ];
        session.Report.Print(lines, fields);
    }

    private static async Task UpdateAsync(AdminClient admin, UserRequest wanted, CancellationToken cancellationToken)
    {
        UserReport user = await GetAsync(admin, wanted.Name, cancellationToken);
        KeyRequest key = new() { AccessKey = user.Name, SecretKey = wanted.SecretKey };

        // A key of this name may belong to another user, and must then keep its secret.
        if (user.AccessKeys.Contains(user.Name))
        {
            await admin.EditKeyAsync(key, cancellationToken);
        }
        else
        {
            await admin.CreateKeyAsync(key with { User = user.Name }, cancellationToken);
        }

        if (wanted.Policies.Count > 0)
        {
            await admin.SetUserPoliciesAsync(new() { Name = user.Name, Policies = wanted.Policies }, cancellationToken);
        }

        if (!user.IsEnabled)
        {
            await admin.EnableUserAsync(user.Name, cancellationToken);
        }
    }

    private static async Task<UserReport> GetAsync(
        AdminClient admin, string name, CancellationToken cancellationToken) =>
        Array.Find(await admin.ListUsersAsync(cancellationToken), user => user.Name == name)
        ?? throw new UsageException($"The user {name} does not exist. See 'mc admin user list'.");

    private static JsonObject Describe(UserReport user) => new()
    {
        ["accessKey"] = user.Name,
        ["policyName"] = string.Join(',', user.Policies.Order(StringComparer.Ordinal)),
        ["userStatus"] = user.IsEnabled ? "enabled" : "disabled",
    };
}
