using System.Text;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Migration.Import;
using Cairn.Migration.Runs;

namespace Cairn.Migration.Settings;

/// <summary>Imports the identities that the target lacks, and reports those that differ between the two sides.</summary>
/// <remarks>An existing secret or policy is never replaced, because an administrator may have changed it in the target.</remarks>
internal sealed class IdentityMigration(ExportedFiles files, S3ClientOptions target, AdminClient admin, RunState run)
{
    /// <summary>The actions that MinIO's built-in policies allow, unless an administrator has redefined them.</summary>
    private static readonly Dictionary<string, string[]> StockActions = new()
    {
        ["readwrite"] = ["s3:*"],
        ["readonly"] = ["s3:GetBucketLocation", "s3:GetObject"],
        ["writeonly"] = ["s3:PutObject"],
        ["consoleAdmin"] = ["admin:*", "s3:*"],
        ["diagnostics"] = ["admin:ConsoleLog", "admin:Prometheus", "admin:ServerInfo", "admin:ServerTrace"],
    };

    private readonly HashSet<string> _conflicts = [];

    public async Task RunAsync(string? rootUser, CancellationToken cancellationToken)
    {
        try
        {
            // The comparison comes first, so that it checks only what the import will leave unchanged.
            await ComparePoliciesAsync(cancellationToken);
            await CompareUsersAsync(cancellationToken);
            await CompareGroupsAsync(cancellationToken);
            await CompareKeysAsync(cancellationToken);
            var import = new IdentityImport(admin, new ImportReport(Record), rootUser) { Conflicts = _conflicts };
            await import.RunAsync(files, cancellationToken);
        }
        catch (AdminException refusal)
        {
            run.Add(FindingKind.SettingProblem, "users and policies", refusal.Message);
        }
    }

    private static bool IsSamePolicy(JsonElement? original, JsonElement? copy) => original is null || copy is null
        ? original is null && copy is null
        : SettingDocument.AreEquivalent(
            Encoding.UTF8.GetString(MinioPolicy.Rewrite(Encoding.UTF8.GetBytes(original.Value.GetRawText())).Policy),
            copy.Value.GetRawText());

    private static bool IsRestricted(string name, JsonElement policy)
    {
        // Some releases deny admin:CreateUser in readonly, which allows no admin action anyway.
        string text = string.Concat(
            from statement in Find(policy, "Statement", JsonValueKind.Array)?.EnumerateArray().ToArray() ?? []
            where name != "readonly" || statement.GetRawText().Contains("\"s3:", StringComparison.Ordinal)
            select statement.GetRawText().Replace("arn:aws:s3:::*\"", "", StringComparison.Ordinal));
        string[] restrictions = ["arn:aws:s3:::", "\"Condition\"", "\"Deny\"", "\"NotAction\"", "\"NotResource\""];
        return !StockActions.TryGetValue(name, out string[]? actions)
            || !actions.All(action => text.Contains($"\"{action}\"", StringComparison.Ordinal))
            || restrictions.Any(restriction => text.Contains(restriction, StringComparison.Ordinal));
    }

    private static JsonElement? Find(JsonElement parent, string name, JsonValueKind kind) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out JsonElement value) && value.ValueKind == kind
            ? value
            : null;

    private void Record(ImportOutcome outcome, string name, string text)
    {
        if (outcome is ImportOutcome.Refused or ImportOutcome.Note)
        {
            run.Add(outcome == ImportOutcome.Note ? FindingKind.Note : FindingKind.SettingProblem, name, text);
        }
    }

    private async Task ComparePoliciesAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, JsonElement> originals = Read("policies.json");
        foreach (PolicyReport policy in await admin.ListPoliciesAsync(cancellationToken))
        {
            if (!originals.TryGetValue(policy.Name, out JsonElement original))
            {
                continue;
            }

            if (policy.IsBuiltIn && IsRestricted(policy.Name, original))
            {
                _conflicts.Add($"policy {policy.Name}");
                run.Add(
                    FindingKind.SettingProblem,
                    $"policy {policy.Name}",
                    "Cairn's built-in policy of this name may allow more. Create yours under another name, and attach it instead.");
            }

            Expect(
                policy.IsBuiltIn || IsSamePolicy(original, (await admin.GetPolicyAsync(policy.Name, cancellationToken)).Document),
                $"policy {policy.Name}",
                "has another document");
        }
    }

    private async Task CompareUsersAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, JsonElement> originals = Read("users.json");
        Dictionary<string, JsonElement> mappings = Read("user_mappings.json");
        foreach (UserReport user in await admin.ListUsersAsync(cancellationToken))
        {
            string item = $"user {user.Name}";
            if (FindOriginal(originals, user.Name, item, user.IsEnabled) is { } original)
            {
                CompareAttachments(item, user.Policies, mappings.GetValueOrDefault(user.Name));
                Expect(
                    user.AccessKeys.Contains(user.Name) && await HasSecretAsync(user.Name, original, cancellationToken),
                    item,
                    "has another secret key");
            }
        }
    }

    private async Task CompareGroupsAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, JsonElement> originals = Read("groups.json");
        Dictionary<string, JsonElement> mappings = Read("group_mappings.json");
        foreach (GroupReport group in await admin.ListGroupsAsync(cancellationToken))
        {
            string item = $"group {group.Name}";
            if (FindOriginal(originals, group.Name, item, group.IsEnabled) is { } original)
            {
                CompareAttachments(item, group.Policies, mappings.GetValueOrDefault(group.Name));
                JsonElement? members = Find(original, "members", JsonValueKind.Array);
                string[] extra = [.. group.Members.Except(members?.EnumerateArray().Select(member => member.ToString()) ?? [])];
                Expect(extra.Length == 0, item, $"has additional members ({string.Join(", ", extra)})");
            }
        }
    }

    private async Task CompareKeysAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, JsonElement> originals = Read("svcaccts.json");
        foreach (KeyReport key in (await admin.ListKeysAsync(cancellationToken)).Where(key => key.AccessKey != key.User))
        {
            string item = $"access key {key.AccessKey}";
            if (FindOriginal(originals, key.AccessKey, item, key.IsEnabled) is { } original)
            {
                Expect(IsSamePolicy(Find(original, "sessionPolicy", JsonValueKind.Object), key.Policy), item, "has another policy");
                Expect(
                    IdentityImport.ExpiryOf(original)?.ToUnixTimeSeconds() == key.Expires?.ToUnixTimeSeconds(),
                    item,
                    "has another expiration date");
                Expect(await HasSecretAsync(key.AccessKey, original, cancellationToken), item, "has another secret key");
            }
        }
    }

    private JsonElement? FindOriginal(Dictionary<string, JsonElement> originals, string name, string item, bool isEnabled)
    {
        if (!originals.TryGetValue(name, out JsonElement original))
        {
            run.Add(FindingKind.Note, item, "It exists only in Cairn. If you removed it from the source, remove it from Cairn too.");
            return null;
        }

        Expect(isEnabled || IdentityImport.Text(original, "status") is "disabled" or "off", item, "is disabled");
        return original;
    }

    private void CompareAttachments(string item, IReadOnlyList<string> attached, JsonElement mapping)
    {
        string[] extra = [.. attached.Except(IdentityImport.PoliciesOf(mapping))];
        Expect(extra.Length == 0, item, $"has additional policies ({string.Join(", ", extra)})");
    }

    // No API returns a secret key, so a signed request is the only way to compare one.
    private async Task<bool> HasSecretAsync(string accessKey, JsonElement original, CancellationToken cancellationToken)
    {
        string secretKey = IdentityImport.Text(original, "secretKey") ?? "";
        using var client = new S3Client(target with { AccessKey = accessKey, SecretKey = secretKey, SessionToken = null });
        try
        {
            await client.ListBucketsAsync(cancellationToken);
            return true;
        }
        catch (S3Exception refusal) when (!refusal.IsTransient)
        {
            return refusal.Code != "SignatureDoesNotMatch";
        }
    }

    private void Expect(bool isSame, string item, string difference)
    {
        if (!isSame)
        {
            _conflicts.Add(item);
            run.Add(FindingKind.SettingProblem, item, $"It {difference} in Cairn. Change it there, or remove it and migrate again.");
        }
    }

    private Dictionary<string, JsonElement> Read(string file) =>
        files.ReadIdentities(file).DistinctBy(entry => entry.Name).ToDictionary(entry => entry.Name, entry => entry.Value);
}
