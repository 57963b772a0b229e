using System.Globalization;
using System.Text;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.Migration.History;
using Cairn.Migration.Runs;

namespace Cairn.Migration.Import;

/// <summary>Imports users, groups, policies and access keys, so that applications can keep their secret keys.</summary>
/// <remarks>
/// Invariant: an item of the target that only shares its name with an exported one is never changed, and nothing is
/// attached to it.
/// Failure: the names are claimed in the history before they are created, so the next run recognizes what an
/// interrupted one left.
/// </remarks>
/// <param name="target">The address of the target, for requests that are signed with the exported keys.</param>
/// <param name="client">The target.</param>
/// <param name="report">Receives the outcome of each item.</param>
public sealed class IdentityImport(S3ClientOptions target, AdminClient client, ImportReport report)
{
    /// <summary>The key with which MinIO's sites call each other. It has root's permissions, and no application uses it.</summary>
    private const string SiteReplicator = "site-replicator-0";

    /// <summary>
    /// The items that exist or that this run has created. A dry run cannot ask the target for the latter.
    /// </summary>
    private readonly HashSet<string> _existing = [];

    private HashSet<string> _conflicts = [];
    private HashSet<string> _namesakes = [];
    private TargetIdentities _present = new([], [], [], []);

    /// <summary>
    /// The name of MinIO's root user, whose keys go to Cairn's root. If it is null, those keys are refused.
    /// </summary>
    internal string? RootUser { get; init; }

    /// <summary>The options of the migration that this import is part of, or null if it runs alone.</summary>
    internal MigrationOptions? Migration { get; init; }

    /// <summary>
    /// The buckets of the target that only share their names with the source's. No policy that names one is attached.
    /// </summary>
    internal IReadOnlyList<string> NamesakeBuckets { get; init; } = [];

    private MigrationOptions Options => Migration ?? new MigrationOptions();

    public async Task RunAsync(ExportedFiles files, CancellationToken cancellationToken)
    {
        MigrationHistory history = await report.OpenHistoryAsync(client, bucket: null, cancellationToken);
        _present = await TargetIdentities.ReadAsync(client, cancellationToken);
        _existing.UnionWith(_present.Holders.Select(holder => holder.Item));
        _existing.UnionWith(_present.Policies.Keys.Select(name => $"policy {name}"));
        var comparison =
            new IdentityComparison(files, _present, history, report, Options) { IsWholeSource = Migration is not null };
        await comparison.RunAsync(client, target, cancellationToken);
        _conflicts = comparison.Conflicts;
        _namesakes = comparison.Namesakes;
        if (report.IsDryRun)
        {
            await ImportAsync(files, history, cancellationToken);
            return;
        }

        HashSet<string> exported =
            [.. Name("user", "users.json"), .. Name("group", "groups.json"), .. Name("access key", "svcaccts.json")];
        foreach (string item in exported.Except(_existing))
        {
            history.Add(Claim(item));
        }

        await history.SaveAsync(cancellationToken);
        await ImportAsync(files, history, cancellationToken);
        TargetIdentities result = await TargetIdentities.ReadAsync(client, cancellationToken);
        foreach ((string item, DateTimeOffset created) in result.Holders)
        {
            if (exported.Contains(item) && _existing.Contains(item) && !_namesakes.Contains(item))
            {
                history.Add(TargetIdentities.Describe(item, created));
            }
        }

        foreach (string item in exported)
        {
            history.Remove(Claim(item));
        }

        await history.SaveAsync(cancellationToken);

        IEnumerable<string> Name(string kind, string file) =>
            files.ReadIdentities(file).Select(entry => $"{kind} {entry.Name}");
    }

    internal static string Claim(string item) => $"{item} is being created";

    internal static IEnumerable<string> MembersOf(JsonElement group) =>
        group.ValueKind == JsonValueKind.Object && group.TryGetProperty("members", out JsonElement members)
        && members.ValueKind == JsonValueKind.Array
            ? members.EnumerateArray().Select(member => member.ToString())
            : [];

    internal static bool IsDisabled(JsonElement original) => Text(original, "status") is "disabled" or "off";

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

    // The items are imported in the order in which they need each other.
    private async Task ImportAsync(ExportedFiles files, MigrationHistory history, CancellationToken cancellationToken)
    {
        foreach (JsonProperty policy in files.ReadIdentities("policies.json"))
        {
            await AddPolicyAsync(policy.Name, policy.Value.GetRawText(), history, cancellationToken);
        }

        IReadOnlyList<JsonProperty> groups = files.ReadIdentities("groups.json");
        foreach (JsonProperty group in groups)
        {
            await CreateAsync(
                $"group {group.Name}",
                () => client.AddGroupAsync(new GroupRequest { Name = group.Name }, cancellationToken));
        }

        SpreadConflicts(files);
        foreach (JsonProperty user in files.ReadIdentities("users.json"))
        {
            await AddUserAsync(user.Name, user.Value, cancellationToken);
        }

        foreach (JsonProperty group in groups.Where(group => _existing.Contains($"group {group.Name}")))
        {
            await FillGroupAsync(group.Name, group.Value, cancellationToken);
        }

        foreach (JsonProperty key in files.ReadIdentities("svcaccts.json"))
        {
            await AddKeyAsync(key.Name, key.Value, cancellationToken);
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

    private async Task AddPolicyAsync(
        string name, string text, MigrationHistory history, CancellationToken cancellationToken)
    {
        string item = $"policy {name}";
        if (!_existing.Contains(item))
        {
            (byte[] document, IReadOnlyList<string> notes) = MinioPolicy.Rewrite(Encoding.UTF8.GetBytes(text));
            await CreateAsync(item, () => client.PutPolicyAsync(name, document, cancellationToken), notes);
        }
        else if (!_conflicts.Contains(item))
        {
            history.Add(item);
        }

        if (NamesakeBuckets.FirstOrDefault(IsNamed) is { } bucket && _conflicts.Add(item))
        {
            report.Refuse(item, $"It is not attached, because it would apply to Cairn's own bucket {bucket}.");
        }

        bool IsNamed(string bucket) => text.Contains($":::{bucket}\"", StringComparison.Ordinal)
            || text.Contains($":::{bucket}/", StringComparison.Ordinal)
            || text.Contains($":::{bucket}*", StringComparison.Ordinal);
    }

    private async Task CreateAsync(string item, Func<Task> create, IReadOnlyList<string>? notes = null)
    {
        if (_namesakes.Contains(item))
        {
            return;
        }

        bool exists = await report.TryAsync(item, create, () => Task.FromResult(_existing.Contains(item)), notes);
        if (exists)
        {
            _existing.Add(item);
        }
        else
        {
            _conflicts.Add(item);
        }
    }

    /// <summary>Makes a change that involves other items, unless one of them is missing or is a namesake.</summary>
    private async Task<bool> ChangeAsync(
        string name, bool isPresent, Func<Task> change, string[] involved, IReadOnlyList<string>? notes = null)
    {
        if (involved.FirstOrDefault(_namesakes.Contains) is { } namesake)
        {
            if (!isPresent)
            {
                report.Refuse(
                    name,
                    $"The {namesake} in Cairn may be unrelated. If it is the same, make this change there yourself.");
            }

            return isPresent;
        }

        if (involved.FirstOrDefault(item => !_existing.Contains(item)) is { } missing)
        {
            report.Refuse(name, $"The {missing} does not exist in Cairn.");
            return false;
        }

        return await report.TryAsync(name, change, () => Task.FromResult(isPresent), notes);
    }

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
                string item = $"group {group.Name}";
                Spread([item], $"user {member}");
                if (_namesakes.Contains(item) && !_present.Groups[group.Name].Members.Contains(member)
                    && _conflicts.Add($"user {member}"))
                {
                    report.Refuse($"permissions of user {member}", Options.Explain(
                        $"They depend on the {item}, which may be unrelated in Cairn.",
                        "If it is the same group, add the user to it there, and run the command again."));
                }
            }
        }

        void Spread(IEnumerable<string> dependencies, string item)
        {
            if (dependencies.FirstOrDefault(_conflicts.Contains) is { } cause && _conflicts.Add(item))
            {
                string message =
                    Options.Explain($"They depend on {cause}.", "Fix its problem and run the command again.");
                report.Refuse($"permissions of {item}", message);
            }
        }
    }

    private async Task AddUserAsync(string name, JsonElement user, CancellationToken cancellationToken)
    {
        string item = $"user {name}";
        if (!_existing.Contains(item) && _present.Keys.ContainsKey(name))
        {
            _conflicts.Add(item);
            report.Refuse(item, "Cairn already has an access key of this name, which belongs to another user.");
            return;
        }

        var request = new UserRequest { Name = name, AccessKey = name, SecretKey = Text(user, "secretKey") };
        await CreateAsync(item, () => client.AddUserAsync(request, cancellationToken));
        if (_existing.Contains(item) && IsDisabled(user))
        {
            bool isPresent = _present.Users.GetValueOrDefault(name) is { IsEnabled: false };
            await ChangeAsync(
                $"{item} is disabled", isPresent, () => client.DisableUserAsync(name, cancellationToken), [item]);
        }
    }

    private async Task FillGroupAsync(string name, JsonElement group, CancellationToken cancellationToken)
    {
        string item = $"group {name}";
        GroupReport? copy = _present.Groups.GetValueOrDefault(name);
        foreach (string member in MembersOf(group))
        {
            string user = $"user {member}";
            string membership = $"{member} in {item}";
            bool isPresent = copy is not null && copy.Members.Contains(member);
            var request = new GroupRequest { Name = name, Add = [member] };
            if (_conflicts.Contains(user))
            {
                report.Observe(membership, isPresent);
            }
            else if (!await ChangeAsync(
                membership, isPresent, () => client.SetGroupMembersAsync(request, cancellationToken), [item, user]))
            {
                _conflicts.Add(user);
            }
        }

        if (IsDisabled(group))
        {
            bool isPresent = copy is { IsEnabled: false };
            await ChangeAsync(
                $"{item} is disabled", isPresent, () => client.DisableGroupAsync(name, cancellationToken), [item]);
        }
    }

    private async Task AddKeyAsync(string name, JsonElement key, CancellationToken cancellationToken)
    {
        // A request without a user would create a key of the caller, with the caller's permissions.
        string item = $"access key {name}";
        if (Text(key, "parent") is not { } parent)
        {
            report.Refuse(item, "The export does not name its owner.");
            return;
        }

        bool hasPolicy = key.TryGetProperty("sessionPolicy", out JsonElement policy) && policy.ValueKind == JsonValueKind.Object;
        (byte[] rewritten, IReadOnlyList<string> notes) =
            hasPolicy ? MinioPolicy.Rewrite(Encoding.UTF8.GetBytes(policy.GetRawText())) : new([], []);
        var request = new KeyRequest
        {
            AccessKey = name,
            SecretKey = Text(key, "secretKey"),
            User = parent == RootUser && name != SiteReplicator ? "" : parent,
            Policy = hasPolicy ? JsonElement.Parse(rewritten) : null,
            Expires = ExpiryOf(key),
            Description = Text(key, "description") ?? Text(key, "name"),
        };
        string owned = $"{item} of {parent}";
        KeyReport? copy = _present.Keys.GetValueOrDefault(name);
        if (FindObstacle(request, copy) is { } obstacle)
        {
            report.Refuse(owned, obstacle);
            if (!(request.Expires <= DateTimeOffset.UtcNow))
            {
                report.Observe(owned, isPresent: false);
            }

            return;
        }

        string[] owner = request.User.Length == 0 ? [] : [$"user {parent}"];
        notes = owner.Length == 0
            ? [.. notes, "It belonged to MinIO's root user, so it belongs to Cairn's root."]
            : notes;
        string[] involved = copy is null ? owner : [item, .. owner];
        if (await ChangeAsync(
            owned, copy is not null, () => client.CreateKeyAsync(request, cancellationToken), involved, notes))
        {
            _existing.Add(item);
            if (IsDisabled(key))
            {
                bool isPresent = copy is { IsEnabled: false };
                await ChangeAsync(
                    $"{item} is disabled", isPresent, () => client.DisableKeyAsync(name, cancellationToken), [item]);
            }
        }
    }

    private string? FindObstacle(KeyRequest request, KeyReport? copy)
    {
        if (copy is not null)
        {
            return copy.User == request.User
                ? null
                : "Cairn already has an access key of this name, which belongs to another user.";
        }

        if (request.Expires <= DateTimeOffset.UtcNow)
        {
            return "It has expired. Remove it from the source.";
        }

        return _conflicts.Contains($"user {request.User}")
            ? Options.Explain("Its owner has a problem.", "Fix that and run the command again.")
            : null;
    }

    private async Task AttachAsync(IReadOnlyList<JsonProperty> mappings, bool isGroup, CancellationToken cancellationToken)
    {
        foreach (JsonProperty mapping in mappings)
        {
            string holder = $"{(isGroup ? "group" : "user")} {mapping.Name}";
            IReadOnlyList<string> attached = (isGroup
                ? _present.Groups.GetValueOrDefault(mapping.Name)?.Policies
                : _present.Users.GetValueOrDefault(mapping.Name)?.Policies) ?? [];
            foreach (string policy in PoliciesOf(mapping.Value).Distinct())
            {
                string name = $"policy {policy} of {(isGroup ? holder : mapping.Name)}";
                if (_conflicts.Contains(holder))
                {
                    report.Observe(name, attached.Contains(policy));
                    continue;
                }

                var attachment = new PolicyAttachment
                {
                    Policy = policy,
                    User = isGroup ? null : mapping.Name,
                    Group = isGroup ? mapping.Name : null,
                };
                await ChangeAsync(
                    name,
                    attached.Contains(policy),
                    () => client.AttachPolicyAsync(attachment, cancellationToken),
                    [holder, $"policy {policy}"]);
            }
        }
    }
}
