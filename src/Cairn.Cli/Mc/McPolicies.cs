using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.Client.Settings;
using Cairn.Provisioning.Files;

namespace Cairn.Cli.Mc;

/// <summary><c>mc admin policy</c>, with the current verbs and the older ones.</summary>
internal static class McPolicies
{
    /// <summary>Reads a policy that was written for MinIO, translates it, and warns of what still differs.</summary>
    public static async Task<byte[]> ReadAsync(McSession session, string file, bool isOfBucket = false)
    {
        PolicyTranslation translation = MinioPolicy.Rewrite(await TextInput.ReadAsync(file, session.Token), isOfBucket);
        foreach (string difference in translation.Differences)
        {
            session.Report.Warn($"{file}: {difference}");
        }

        return translation.Policy;
    }

    public static async Task CreateAsync(McSession session)
    {
        string name = session.Operands[1];
        byte[] document = await ReadAsync(session, session.Operands[2]);
        AdminClient admin = await session.OpenAdminAsync();
        await admin.PutPolicyAsync(name, document, session.Token);
        string result = session.Verb == "add" ? "Added" : "Created";
        session.Report.Print($"{result} policy `{name}` successfully.", new() { ["policy"] = name });
    }

    public static async Task RemoveAsync(McSession session)
    {
        string name = session.Operands[1];
        AdminClient admin = await session.OpenAdminAsync();
        try
        {
            await admin.RemovePolicyAsync(name, session.Token);
        }
        catch (AdminException missing) when (missing.Code == "NoSuchPolicy")
        {
            // Scripts remove a policy before they create it, which succeeds with MinIO.
        }

        session.Report.Print($"Removed policy `{name}` successfully.", new() { ["policy"] = name });
    }

    public static async Task ListAsync(McSession session)
    {
        AdminClient admin = await session.OpenAdminAsync();
        foreach (PolicyReport policy in await admin.ListPoliciesAsync(session.Token))
        {
            session.Report.Print(policy.Name, new() { ["policy"] = policy.Name });
        }
    }

    public static async Task ShowAsync(McSession session)
    {
        AdminClient admin = await session.OpenAdminAsync();
        PolicyReport policy = await admin.GetPolicyAsync(session.Operands[1], session.Token);
        JsonObject document = new() { ["PolicyName"] = policy.Name, ["Policy"] = JsonNode.Parse($"{policy.Document}") };
        session.Report.PrintDocument(document, new() { ["policy"] = policy.Name, ["policyInfo"] = document });
    }

    public static Task AttachAsync(McSession session)
    {
        PolicyAttachment holder =
            new() { User = session.Arguments.Find("user"), Group = session.Arguments.Find("group") };
        if (holder.User is null == holder.Group is null)
        {
            throw new UsageException("Specify either --user or --group.");
        }

        return ChangeAsync(session, holder, session.Operands[1..]);
    }

    /// <summary>The older verbs: set replaces the policies, update adds some, and unset removes some.</summary>
    public static Task SetAsync(McSession session)
    {
        PolicyAttachment holder = session.Operands[2].Split('=', 2) switch
        {
            ["user", var user] => new() { User = user },
            ["group", var group] => new() { Group = group },
            _ => throw new UsageException("The last argument must be user=NAME or group=NAME."),
        };
        const StringSplitOptions Tidy = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        return ChangeAsync(session, holder, session.Operands[1].Split(',', Tidy));
    }

    private static async Task ChangeAsync(McSession session, PolicyAttachment holder, string[] policies)
    {
        AdminClient admin = await session.OpenAdminAsync();
        bool attaches = session.Verb is not ("detach" or "unset");
        string[] detached = attaches ? [] : policies;
        if (policies.Length > 1 || session.Verb == "set")
        {
            // A policy that allows something must not be attached without the misspelled one that restricts it.
            PolicyReport[] all = await admin.ListPoliciesAsync(session.Token);
            if (policies.Except(all.Select(policy => policy.Name)).FirstOrDefault() is { } missing)
            {
                throw new UsageException($"The policy {missing} does not exist. See 'mc admin policy list'.");
            }

            if (session.Verb == "set")
            {
                var held = all.Where(one => one.Users.Contains(holder.User) || one.Groups.Contains(holder.Group));
                detached = [.. held.Select(policy => policy.Name).Except(policies)];
            }
        }

        foreach (string policy in attaches ? policies : [])
        {
            await admin.AttachPolicyAsync(holder with { Policy = policy }, session.Token);
        }

        foreach (string policy in detached)
        {
            await admin.DetachPolicyAsync(holder with { Policy = policy }, session.Token);
        }

        (string result, string direction) = attaches ? ("Attached", "To") : ("Detached", "From");
        (string kind, string? name) = holder.User is null ? ("Group", holder.Group) : ("User", holder.User);
        string[] lines = [$"{result} Policies: [{string.Join(' ', policies)}]", $"{direction} {kind}: {name}"];
        session.Report.Print(lines, new()
        {
            ["policies" + result] = new JsonArray([.. policies.Select(policy => (JsonNode)policy)]),
            [kind.ToLowerInvariant()] = name,
        });
    }
}
