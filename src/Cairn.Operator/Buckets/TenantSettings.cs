using System.Text.Json.Nodes;
using Cairn.Operator.Connections;
using Cairn.Operator.Resources;
using Cairn.Provisioning.Declarations;
using Cairn.Provisioning.Schema;

namespace Cairn.Operator.Buckets;

/// <summary>Reads the settings of a Bucket, and refuses those that reach beyond the bucket without the store owner's consent.</summary>
/// <remarks>
/// Purpose: the operator applies settings as an administrator, so the store itself would accept all of them.
/// Invariants: the checks see the same canonical values as the planner. Unless the table of settings calls a setting
/// self-contained, it is refused if this class does not know it.
/// </remarks>
internal sealed class TenantSettings(BucketClaim claim, NamespaceAccess access)
{
    private const string Path = "spec.settings";
    private const string NoFiles = "A resource cannot refer to files or folders.";

    private readonly AccessRule _rule = access.FindRule(claim.Bucket) ?? throw claim.Forbid("create or adopt");

    /// <summary>Returns the declaration, with the ownership tags and the default quota added.</summary>
    public BucketDeclaration Read(JsonObject written, Func<string, string?> findVariable)
    {
        DeclarationSources sources = new(findVariable, _ => throw new IOException(NoFiles), _ => throw new IOException(NoFiles));
        if (written["quota"] is JsonValue quota && TryParseSize(quota.ToString(), out long quotaBytes))
        {
            written = written.DeepClone().AsObject();
            written["quota"] = quotaBytes;
        }

        BucketDeclaration bucket = new(claim.Bucket, written, Path, sources);
        foreach ((string name, JsonNode? value) in bucket.Settings.Where(setting => setting.Value is not null))
        {
            Check(name, value!, bucket.Settings);
        }

        LimitQuota(bucket.Settings);
        JsonNode tags = bucket.Settings["tags"] ??= new JsonObject();
        foreach ((string key, string value) in claim.Tags)
        {
            tags[key] = value;
        }

        return bucket;
    }

    /// <summary>Refuses rules that could use an undeclared target, which may hold the credentials of an earlier owner.</summary>
    /// <param name="settings">The checked settings. Applying them replaces the credentials of each target that they declare.</param>
    /// <param name="address">The address of a target that the bucket has in the store.</param>
    public static void CheckExistingTarget(JsonObject settings, string address)
    {
        bool isDeclared = settings["replicationTargets"] is JsonArray targets
            && targets.Any(target => new Uri((string)target!["address"]!).AbsoluteUri.TrimEnd('/') == address);

        // A target is selected by an ARN in a destination or in the role. Each form of that ARN ends with the target's bucket.
        if (!isDeclared && HasValueEndingWith(settings["replication"], $":{address.Split('/')[^1]}"))
        {
            throw new ResourceException(
                "Forbidden",
                $"{Path}.replication: A rule matches an existing target that is not in replicationTargets. "
                + "Declare it there with your own credentials, or ask the store's owner to remove it.");
        }
    }

    // The sizes of cairn apply come first, because reading 500G as a quantity would lower existing quotas.
    private static bool TryParseSize(string text, out long bytes)
    {
        if (SizeText.TryParse(text, out bytes))
        {
            return true;
        }

        decimal? quantity = Quantity.TryParse(text)?.ToDecimal();
        bytes = (long)Math.Ceiling(quantity ?? 0);
        return bytes > 0;
    }

    private static bool HasValueEndingWith(JsonNode? node, string suffix) => node switch
    {
        null => false,
        JsonObject fields => fields.Any(pair => HasValueEndingWith(pair.Value, suffix)),
        JsonArray items => items.Any(item => HasValueEndingWith(item, suffix)),
        _ => node.ToString().TrimEnd().EndsWith(suffix, StringComparison.Ordinal),
    };

    private static void Require(bool isValid, string field, string problem)
    {
        if (!isValid)
        {
            throw ResourceException.Invalid($"{Path}.{field}", problem);
        }
    }

    private static void RequireConsent(bool isGiven, string field, string ruleField)
    {
        if (!isGiven)
        {
            throw new ResourceException(
                "Forbidden", $"{Path}.{field}: The store's owner must allow this value with {ruleField} in the store's spec.access.");
        }
    }

    private static JsonNode?[] AsList(JsonNode? node) => node is JsonArray items ? [.. items] : [node];

    private void Check(string name, JsonNode value, JsonObject settings)
    {
        switch (name)
        {
            // Replication rules can name only the bucket's own targets, and "anonymous" has been expanded to a policy.
            case "replication" or "anonymous":
                break;
            case "objectLock":
                RequireConsent(_rule.AllowObjectLock, name, "allowObjectLock");
                break;
            case "acl" or "website" or "ownership":
                RequireConsent(_rule.AllowPublic || value.ToString() == "BucketOwnerEnforced", name, "allowPublic");
                break;
            case "policy":
                CheckPolicy(value.AsObject(), settings.ContainsKey("anonymous") ? "anonymous" : name);
                break;
            case "tags":
                bool isReserved = value.AsObject().Any(tag => tag.Key.Contains(BucketTags.Prefix, StringComparison.OrdinalIgnoreCase));
                Require(!isReserved, name, $"Tags with {BucketTags.Prefix} are reserved for the operator.");
                break;
            case "notifications":
                bool areListed = value.AsArray().All(rule => access.Matches(_rule.NotificationTargets, (string)rule!["queueArn"]!));
                RequireConsent(areListed, name, "notificationTargets");
                break;
            case "replicationTargets":
                CheckTargets(value.AsArray());
                break;
            case var _ when BucketDeclaration.FindSetting(name) is { IsSelfContained: true }:
                break;
            default:
                throw ResourceException.Invalid($"{Path}.{name}", name == "seed" ? NoFiles : "A resource cannot have this setting.");
        }
    }

    private bool IsAllowedTarget(string? address) =>
        Uri.TryCreate(address, UriKind.Absolute, out Uri? url)
        && url.UserInfo.Length == 0
        && access.Matches(_rule.ReplicationTargets, url.AbsoluteUri);

    private void CheckTargets(JsonArray targets)
    {
        foreach ((int index, JsonNode? target) in targets.Index())
        {
            string field = $"replicationTargets[{index}]";
            RequireConsent(IsAllowedTarget((string?)target!["address"]), $"{field}.address", "replicationTargets");
            Require(target["secret"]?["env"] is not null, $"{field}.secret", "Expected {env: KEY}, with a key of spec.variablesSecret.");
        }
    }

    private void CheckPolicy(JsonObject policy, string field)
    {
        Require(policy.All(part => part.Key is "Version" or "Id" or "Statement"), field, "The fields are Version, Id and Statement.");
        foreach (JsonNode? statement in AsList(policy["Statement"]))
        {
            bool isPlain = statement is JsonObject parts && parts.All(part =>
                part.Key is "Sid" or "Effect" or "Principal" or "NotPrincipal" or "Action" or "Resource" or "NotResource" or "Condition");
            Require(isPlain, field, "A statement can have only Sid, Effect, (Not)Principal, Action, (Not)Resource and Condition.");
            bool isDeny = statement!["Effect"]?.ToString() == "Deny";
            RequireConsent(isDeny || _rule.AllowPublic, field, "allowPublic");

            // A denial also binds the operator, which could then no longer find the bucket to correct its policy.
            string[] accepted =
                isDeny ? [.. ObjectActions.All.Except([ObjectActions.ListBucket, .. ObjectActions.Describe])] : ObjectActions.All;
            Require(
                AsList(statement["Action"]).All(action => accepted.Contains(action?.ToString() ?? "")),
                field,
                $"This statement can name only these actions, without wildcards: {string.Join(", ", accepted)}.");
        }
    }

    private void LimitQuota(JsonObject settings)
    {
        if (_rule.MaxQuota is not { } limit)
        {
            return;
        }

        bool isValid = TryParseSize(limit, out long maxBytes);
        settings.TryAdd("quota", SizeText.FromLimit(maxBytes));
        bool fits = isValid && SizeText.TryParse((string?)settings["quota"] ?? "", out long bytes) && bytes <= maxBytes;
        RequireConsent(fits, "quota", $"a maxQuota above {limit}");
    }
}
