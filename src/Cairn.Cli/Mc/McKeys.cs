using System.Globalization;
using Cairn.Cli.Input;
using Cairn.Client.Admin;

namespace Cairn.Cli.Mc;

/// <summary><c>mc admin user svcacct</c>. A service account is an additional access key of a user.</summary>
internal static class McKeys
{
    public static async Task AddAsync(McSession session)
    {
        KeyRequest request = await ReadRequestAsync(session, session.Arguments.Find("access-key"));
        AdminClient admin = await session.OpenAdminAsync();

        // The admin API has no name for root, but it gives a key without an owner to the caller.
        string? owner = NamesCaller(session) ? null : session.Operands[1];
        KeyReceipt key = await admin.CreateKeyAsync(request with { User = owner }, session.Token);
        string? secret = key.SecretKey ?? request.SecretKey;
        session.Report.Print(
            [$"Access Key: {key.AccessKey}", $"Secret Key: {secret}", $"Expiration: {FormatExpiry(key.Expires)}"],
            new() { ["accessKey"] = key.AccessKey, ["secretKey"] = secret, ["accountStatus"] = "enabled" });
    }

    public static async Task ChangeAsync(McSession session)
    {
        string name = (await GetAsync(session)).AccessKey;
        AdminClient admin = await session.OpenAdminAsync();
        (string result, Task change) = session.Verb switch
        {
            "enable" => ("Enabled", admin.EnableKeyAsync(name, session.Token)),
            "disable" => ("Disabled", admin.DisableKeyAsync(name, session.Token)),
            "edit" or "set" => ("Edited", admin.EditKeyAsync(await ReadRequestAsync(session, name), session.Token)),
            _ => ("Removed", admin.RemoveKeyAsync(name, session.Token)),
        };
        await change;
        session.Report.Print($"{result} service account `{name}` successfully.", new() { ["accessKey"] = name });
    }

    public static async Task ListAsync(McSession session)
    {
        AdminClient admin = await session.OpenAdminAsync();
        KeyReport[] all = await admin.ListKeysAsync(session.Token);
        string owner = session.Operands[1];
        if (NamesCaller(session))
        {
            owner = Array.Find(all, key => key.AccessKey == owner)?.User ?? "";
        }

        KeyReport[] keys = Array.FindAll(all, key => key.User == owner && key.AccessKey != owner);
        if (!session.Report.IsJson)
        {
            session.Report.Print(keys.Length == 0 ? "No service accounts found" : "   Access Key        | Expiry", []);
        }

        foreach (KeyReport key in keys)
        {
            session.Report.Print(
                $"{key.AccessKey,-20} | {FormatExpiry(key.Expires)}", new() { ["accessKey"] = key.AccessKey });
        }
    }

    public static async Task ShowAsync(McSession session)
    {
        KeyReport key = await GetAsync(session);
        string status = key.IsEnabled ? "on" : "off";
        string owner = key.User.Length == 0 ? "(root)" : key.User;
        string[] lines =
        [
            $"AccessKey: {key.AccessKey}",
            $"ParentUser: {owner}",
            $"Status: {status}",
            $"Description: {key.Description}",
            $"Policy: {(key.Policy is null ? "implied" : "embedded")}",
            $"Expiration: {FormatExpiry(key.Expires)}",
        ];
        session.Report.Print(
            lines, new() { ["accessKey"] = key.AccessKey, ["parentUser"] = owner, ["accountStatus"] = status });
    }

    private static bool NamesCaller(McSession session)
    {
        // The admin API takes an empty name for root, and an unset variable must not create a key of root.
        if (session.Operands[1].Length == 0)
        {
            throw new UsageException("The user's name is empty. Check the variables in the command.");
        }

        return session.Operands[1] == session.GetServer(session.Operands[0]).AccessKey;
    }

    private static string FormatExpiry(DateTimeOffset? expires) =>
        expires is { } time ? McReport.FormatTime(time) : "no-expiry";

    private static async Task<KeyReport> GetAsync(McSession session)
    {
        AdminClient admin = await session.OpenAdminAsync();
        string name = session.Operands[1];
        return Array.Find(await admin.ListKeysAsync(session.Token), key => key.AccessKey == name && key.User != name)
            ?? throw new UsageException($"The service account {name} does not exist. See 'mc admin user svcacct ls'.");
    }

    private static async Task<KeyRequest> ReadRequestAsync(McSession session, string? accessKey) => new()
    {
        AccessKey = accessKey,
        SecretKey = session.Arguments.Find("secret-key"),
        Policy = session.Arguments.Find("policy") is { } file
            ? PolicyInput.Parse(await McPolicies.ReadAsync(session, file), file)
            : null,
        Description = session.Arguments.Find("description") ?? session.Arguments.Find("name"),
        Expires = session.Arguments.Find("expiry") switch
        {
            null => null,
            var text when DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out DateTimeOffset time) => time,
            _ => throw new UsageException("The expiry must be a date such as 2030-12-31 or 2030-12-31T18:00:00Z."),
        },
    };
}
