using System.Globalization;
using System.Text;
using System.Text.Json;
using Cairn.Client.Admin;

namespace Cairn.Migration.Import;

/// <summary>Takes over users, groups, policies and access keys. Applications go on with the secret keys that they have.</summary>
/// <param name="client">The target.</param>
/// <param name="report">Receives the outcome of each item.</param>
/// <param name="rootUser">The name of MinIO's root user, whose keys go to Cairn's root. If it is null, those keys are refused.</param>
public sealed class IdentityImport(AdminClient client, ImportReport report, string? rootUser = null)
{
    /// <summary>The key with which MinIO's sites call each other. It has root's permissions, and no application uses it.</summary>
    private const string SiteReplicator = "site-replicator-0";

    /// <summary>The items that mean something else in the target, such as "user alice". The import grants nothing through them.</summary>
    internal HashSet<string> Conflicts { get; init; } = [];

    public async Task RunAsync(ExportedFiles files, CancellationToken cancellationToken)
    {
        // In the order in which they need each other.
        HashSet<string> known = [.. (await client.ListPoliciesAsync(cancellationToken)).Select(policy => policy.Name)];
        foreach (JsonProperty policy in files.ReadIdentities("policies.json").Where(policy => !known.Contains(policy.Name)))
        {
            (byte[] document, IReadOnlyList<string> notes) = MinioPolicy.Rewrite(Encoding.UTF8.GetBytes(policy.Value.GetRawText()));
            string item = $"policy {policy.Name}";
            if (!await report.TryAsync(item, () => client.PutPolicyAsync(policy.Name, document, cancellationToken), notes: notes))
            {
                Conflicts.Add(item);
            }
        }

        List<JsonProperty> groups = [];
        foreach (JsonProperty group in files.ReadIdentities("groups.json"))
        {
            string item = $"group {group.Name}";
            if (await report.TryAsync(item, () => client.AddGroupAsync(new GroupRequest { Name = group.Name }, cancellationToken)))
            {
                groups.Add(group);
            }
            else
            {
                Conflicts.Add(item);
            }
        }

        SpreadConflicts(files);
        foreach (JsonProperty user in files.ReadIdentities("users.json"))
        {
            await AddUserAsync(user.Name, user.Value, cancellationToken);
        }

        foreach (JsonProperty group in groups)
        {
            await FillGroupAsync(group.Name, group.Value, cancellationToken);
        }

        HashSet<(string, string?)> keys =
            [.. (await client.ListKeysAsync(cancellationToken)).Select(key => (key.AccessKey, (string?)key.User))];
        foreach (JsonProperty key in files.ReadIdentities("svcaccts.json"))
        {
            await AddKeyAsync(key.Name, key.Value, keys, cancellationToken);
        }

        await AttachAsync(files.ReadIdentities("user_mappings.json"), isGroup: false, cancellationToken);
        await AttachAsync(files.ReadIdentities("group_mappings.json"), isGroup: true, cancellationToken);
        foreach (JsonProperty user in files.ReadIdentities("stsuser_mappings.json"))
        {
            report.Refuse(
                $"policies of {user.Name}",
                "The user comes from an identity provider, so its groups or claims determine its policies. See the sign-in manual.");
        }
    }

    internal static IEnumerable<string> MembersOf(JsonElement group) =>
        group.TryGetProperty("members", out JsonElement members) && members.ValueKind == JsonValueKind.Array
            ? members.EnumerateArray().Select(member => member.GetString() ?? "")
            : [];

    // A missing policy or group may deny what the other policies of a user allow, so that user gets none of them.
    private void SpreadConflicts(ExportedFiles files)
    {
        foreach (string kind in (string[])["group", "user"])
        {
            foreach (JsonProperty mapping in files.ReadIdentities($"{kind}_mappings.json"))
            {
                Spread(PoliciesOf(mapping.Value).Select(name => $"policy {name}"), $"{kind} {mapping.Name}");
            }
        }

        foreach (JsonProperty group in files.ReadIdentities("groups.json"))
        {
            foreach (string member in MembersOf(group.Value))
            {
                Spread([$"group {group.Name}"], $"user {member}");
            }
        }

        void Spread(IEnumerable<string> dependencies, string item)
        {
            if (dependencies.FirstOrDefault(Conflicts.Contains) is { } cause && Conflicts.Add(item))
            {
                report.Refuse($"permissions of {item}", $"They depend on {cause}. Fix its problem and run the command again.");
            }
        }
    }

    private async Task AddUserAsync(string name, JsonElement user, CancellationToken cancellationToken)
    {
        var request = new UserRequest { Name = name, AccessKey = name, SecretKey = Text(user, "secretKey") };
        bool isThere = await report.TryAsync($"user {name}", () => client.AddUserAsync(request, cancellationToken));
        if (isThere && Text(user, "status") == "disabled")
        {
            await report.TryAsync($"user {name} is disabled", () => client.DisableUserAsync(name, cancellationToken));
        }
    }

    private async Task FillGroupAsync(string name, JsonElement group, CancellationToken cancellationToken)
    {
        foreach (string member in MembersOf(group).Where(member => !Conflicts.Contains($"user {member}")))
        {
            var request = new GroupRequest { Name = name, Add = [member] };
            if (!await report.TryAsync($"{member} in group {name}", () => client.SetGroupMembersAsync(request, cancellationToken)))
            {
                Conflicts.Add($"user {member}");
            }
        }

        if (Text(group, "status") == "disabled")
        {
            await report.TryAsync($"group {name} is disabled", () => client.DisableGroupAsync(name, cancellationToken));
        }
    }

    /// <param name="name">Of the key.</param>
    /// <param name="key">What the file says of it.</param>
    /// <param name="present">The keys that are there, with their users: a key of that name may be somebody else's.</param>
    /// <param name="cancellationToken">It may or may not be there.</param>
    private async Task AddKeyAsync(
        string name, JsonElement key, HashSet<(string Key, string? User)> present, CancellationToken cancellationToken)
    {
        bool hasPolicy = key.TryGetProperty("sessionPolicy", out JsonElement policy) && policy.ValueKind == JsonValueKind.Object;
        (byte[] rewritten, IReadOnlyList<string> notes) =
            hasPolicy ? MinioPolicy.Rewrite(Encoding.UTF8.GetBytes(policy.GetRawText())) : ([], []);

        // A request without a user would create a key of the caller, with the caller's permissions.
        if (Text(key, "parent") is not { } parent)
        {
            report.Refuse($"access key {name}", "The export does not name its owner.");
            return;
        }

        if (Conflicts.Contains($"user {parent}") && !present.Contains((name, parent)))
        {
            report.Refuse($"access key {name} of {parent}", "Its owner has a problem. Fix that and run the command again.");
            return;
        }

        var request = new KeyRequest
        {
            AccessKey = name,
            SecretKey = Text(key, "secretKey"),
            User = parent == rootUser && name != SiteReplicator ? "" : parent,
            Policy = hasPolicy ? JsonElement.Parse(rewritten) : null,
            Expires = ExpiryOf(key),
            Description = Text(key, "description") ?? Text(key, "name"),
        };
        bool isThere = await report.TryAsync(
            $"access key {name} of {parent}",
            () => client.CreateKeyAsync(request, cancellationToken),
            () => Task.FromResult(present.Contains((name, request.User))),
            request.User.Length == 0 ? [.. notes, "It belonged to MinIO's root user, so it belongs to Cairn's root."] : notes);
        if (isThere && Text(key, "status") == "off")
        {
            await report.TryAsync($"access key {name} is disabled", () => client.DisableKeyAsync(name, cancellationToken));
        }
    }

    private async Task AttachAsync(IReadOnlyList<JsonProperty> mappings, bool isGroup, CancellationToken cancellationToken)
    {
        foreach (JsonProperty mapping in mappings.Where(entry => !Conflicts.Contains($"{(isGroup ? "group" : "user")} {entry.Name}")))
        {
            foreach (string policy in PoliciesOf(mapping.Value))
            {
                var attachment = new PolicyAttachment
                {
                    Policy = policy,
                    User = isGroup ? null : mapping.Name,
                    Group = isGroup ? mapping.Name : null,
                };
                await report.TryAsync(
                    $"policy {policy} of {(isGroup ? "group " : "")}{mapping.Name}",
                    () => client.AttachPolicyAsync(attachment, cancellationToken));
            }
        }
    }

    internal static string[] PoliciesOf(JsonElement mapping) => Text(mapping, "policy")?.Split(',', StringSplitOptions.TrimEntries) ?? [];

    /// <summary>Returns null for a key that never expires, which MinIO exports with a date in 1970 or earlier.</summary>
    internal static DateTimeOffset? ExpiryOf(JsonElement key) =>
        DateTimeOffset.TryParse(Text(key, "expiration"), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var expires)
        && expires.Year > 1970
            ? expires
            : null;

    internal static string? Text(JsonElement element, string name) =>
        element.ValueKind == JsonValueKind.Object && element.TryGetProperty(name, out JsonElement value)
            && value.ValueKind == JsonValueKind.String && value.GetString() is { Length: > 0 } text
                ? text
                : null;
}
