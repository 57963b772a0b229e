using System.Text;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.Migration.History;
using Cairn.Migration.Runs;

namespace Cairn.Migration.Import;

/// <summary>
/// Compares the exported identities with those that the target has, and finds out which of them came from the source.
/// </summary>
/// <remarks>An existing secret or policy is never replaced, because an administrator may have changed it in the target.</remarks>
internal sealed class IdentityComparison(
    ExportedFiles files,
    TargetIdentities present,
    MigrationHistory history,
    ImportReport report,
    MigrationOptions options)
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

    /// <summary>
    /// The items that mean something else in the target, such as "user alice". Nothing is granted through them.
    /// </summary>
    public HashSet<string> Conflicts { get; } = [];

    /// <summary>
    /// The target's items that are not known to come from the source. They are never changed or attached.
    /// </summary>
    public HashSet<string> Namesakes { get; } = [];

    /// <summary>Whether the files hold all identities of the source. An archive may be one of several.</summary>
    public bool IsWholeSource { get; init; }

    public async Task RunAsync(AdminClient admin, S3ClientOptions target, CancellationToken cancellationToken)
    {
        await ComparePoliciesAsync(admin, cancellationToken);
        await CompareUsersAsync(target, cancellationToken);
        CompareGroups();
        await CompareKeysAsync(target, cancellationToken);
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

    /// <summary>
    /// No API returns a secret key, so this signs a request. It returns null for a key that cannot sign.
    /// </summary>
    private static async Task<bool?> HasSecretAsync(
        S3ClientOptions target, string accessKey, JsonElement original, CancellationToken cancellationToken)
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
            return refusal.Code switch { "SignatureDoesNotMatch" => false, "AccessDenied" => true, _ => null };
        }
    }

    private async Task ComparePoliciesAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        Dictionary<string, JsonElement> originals = Read("policies.json");
        JsonElement[] mappings = [.. Read("user_mappings.json").Values, .. Read("group_mappings.json").Values];
        HashSet<string> attached = [.. mappings.SelectMany(IdentityImport.PoliciesOf)];
        foreach (PolicyReport policy in present.Policies.Values)
        {
            string item = $"policy {policy.Name}";
            if (!originals.TryGetValue(policy.Name, out JsonElement original))
            {
                // MinIO keeps the attachments of a policy that was deleted.
                if (!policy.IsBuiltIn && !history.Contains(item))
                {
                    Namesakes.Add(item);
                }
            }
            else if (!policy.IsBuiltIn)
            {
                PolicyReport copy = await admin.GetPolicyAsync(policy.Name, cancellationToken);
                Expect(IsSamePolicy(original, copy.Document), item, "has another document");
            }
            else if (IsRestricted(policy.Name, original) && (IsWholeSource || attached.Contains(policy.Name)))
            {
                Conflicts.Add(item);
                report.Refuse(
                    item,
                    "Cairn's built-in policy of this name may allow more. Create yours under another name, and attach it instead.");
            }
        }
    }

    private async Task CompareUsersAsync(S3ClientOptions target, CancellationToken cancellationToken)
    {
        Dictionary<string, JsonElement> originals = Read("users.json");
        Dictionary<string, JsonElement> mappings = Read("user_mappings.json");
        foreach (UserReport user in present.Users.Values)
        {
            string item = $"user {user.Name}";
            if (FindOriginal(originals, user.Name, item, user.Created) is not { } original)
            {
                continue;
            }

            bool? hasSecret = user.AccessKeys.Contains(user.Name)
                ? await HasSecretAsync(target, user.Name, original, cancellationToken)
                : false;
            Identify(item, user.Created, hasSecret == true);
            CompareStatus(item, user.IsEnabled, original);
            CompareAttachments(item, user.Policies, mappings.GetValueOrDefault(user.Name));
            Expect(hasSecret != false, item, "has another secret key");
            if (history.Contains(TargetIdentities.Describe(item, user.Created))
                && present.Keys.GetValueOrDefault(user.Name) is not { IsEnabled: true })
            {
                report.ChangeInTarget ??= $"the access key {user.Name} was revoked";
            }
        }
    }

    private void CompareGroups()
    {
        Dictionary<string, JsonElement> originals = Read("groups.json");
        Dictionary<string, JsonElement> mappings = Read("group_mappings.json");
        foreach (GroupReport group in present.Groups.Values)
        {
            string item = $"group {group.Name}";
            if (FindOriginal(originals, group.Name, item, group.Created) is not { } original)
            {
                continue;
            }

            // A group has no secret, so only its members can show where it came from.
            string[] extra = [.. group.Members.Except(IdentityImport.MembersOf(original))];
            bool hasOwnMembers = group.Members.Count > 0
                && !group.Members.Any(member => Namesakes.Contains($"user {member}"));
            Identify(item, group.Created, hasOwnMembers && extra.Length == 0 && history.Record.Created is null);
            CompareStatus(item, group.IsEnabled, original);
            CompareAttachments(item, group.Policies, mappings.GetValueOrDefault(group.Name));
            Expect(extra.Length == 0, item, $"has additional members ({string.Join(", ", extra)})");
        }
    }

    private async Task CompareKeysAsync(S3ClientOptions target, CancellationToken cancellationToken)
    {
        Dictionary<string, JsonElement> originals = Read("svcaccts.json");
        foreach (KeyReport key in present.Keys.Values.Where(key => key.AccessKey != key.User))
        {
            string item = $"access key {key.AccessKey}";
            if (FindOriginal(originals, key.AccessKey, item, key.Created) is not { } original)
            {
                continue;
            }

            bool? hasSecret = await HasSecretAsync(target, key.AccessKey, original, cancellationToken);
            Identify(item, key.Created, hasSecret == true);
            CompareStatus(item, key.IsEnabled, original);
            Expect(
                IsSamePolicy(Find(original, "sessionPolicy", JsonValueKind.Object), key.Policy),
                item,
                "has another policy");
            Expect(
                IdentityImport.ExpiryOf(original)?.ToUnixTimeSeconds() == key.Expires?.ToUnixTimeSeconds(),
                item,
                "has another expiration date");
            Expect(hasSecret != false, item, "has another secret key");
        }
    }

    private JsonElement? FindOriginal(
        Dictionary<string, JsonElement> originals, string name, string item, DateTimeOffset created)
    {
        if (originals.TryGetValue(name, out JsonElement original))
        {
            return original;
        }

        // The export can still refer to the name, for example as the owner of a key that belongs to MinIO's root.
        if (!history.Contains(TargetIdentities.Describe(item, created)))
        {
            Namesakes.Add(item);
        }

        if (IsWholeSource)
        {
            report.Note(item, "It exists only in Cairn. If you removed it from the source, remove it from Cairn too.");
        }

        return null;
    }

    private void Identify(string item, DateTimeOffset created, bool isRecognized)
    {
        bool isRecorded = history.Contains(TargetIdentities.Describe(item, created))
            || history.Contains(IdentityImport.Claim(item));
        if (!isRecorded && !isRecognized && !options.IsConversion)
        {
            Namesakes.Add(item);
            report.Note(item, "Cairn already has one of this name, which may be unrelated. It is left unchanged.");
        }
    }

    private void CompareStatus(string item, bool isEnabled, JsonElement original)
    {
        if (isEnabled || IdentityImport.IsDisabled(original))
        {
            return;
        }

        Expect(isSame: false, item, "is disabled");
        if (history.Record.Created is not null && !Namesakes.Contains(item) && !history.Contains($"{item} is disabled"))
        {
            report.ChangeInTarget ??= $"the {item} was disabled";
        }
    }

    private void CompareAttachments(string item, IReadOnlyList<string> attached, JsonElement mapping)
    {
        string[] extra = [.. attached.Except(IdentityImport.PoliciesOf(mapping))];
        Expect(extra.Length == 0, item, $"has additional policies ({string.Join(", ", extra)})");
    }

    private void Expect(bool isSame, string item, string difference)
    {
        if (!isSame)
        {
            Conflicts.Add(item);
            report.Refuse(item, options.Explain(
                $"It {difference} in Cairn.",
                "Change it there, or remove it and run the command again with --after-switch."));
        }
    }

    private Dictionary<string, JsonElement> Read(string file) =>
        files.ReadIdentities(file).DistinctBy(entry => entry.Name).ToDictionary(entry => entry.Name, entry => entry.Value);
}
