using System.Text.Json.Nodes;
using Cairn.Client.Settings;
using Cairn.Provisioning.Schema;

namespace Cairn.Cli.Mc;

/// <summary>Reads and changes the level of anonymous access that a bucket policy gives to a prefix.</summary>
/// <remarks>
/// Purpose: the plain statements for anonymous users are split into single grants, which are edited and grouped again.
/// Invariants: all other statements, such as denials and those with further conditions, stay exactly as they are.
/// </remarks>
internal sealed class AnonymousPolicy(string bucket, string? policy)
{
    private const string ArnPrefix = "arn:aws:s3:::";

    private readonly string _bucketArn = ArnPrefix + bucket;
    private readonly Grant[] _grants = [.. PolicyStatements.Read(policy).SelectMany(Split)];

    /// <summary>The prefixes that have grants of their own.</summary>
    public IEnumerable<string> Prefixes => _grants.Select(grant => grant.Resource).Distinct()
        .Where(resource => resource.StartsWith(_bucketArn + "/", StringComparison.Ordinal) && resource.EndsWith('*'))
        .Select(resource => resource[(_bucketArn.Length + 1)..^1]);

    public string GetLevel(string prefix) => (Allows("download", prefix), Allows("upload", prefix)) switch
    {
        (true, true) => "public",
        (true, false) => "download",
        (false, true) => "upload",
        _ => policy is null ? "private" : "custom",
    };

    /// <returns>The new policy, or null if no statement is left.</returns>
    public string? SetLevel(string prefix, string level)
    {
        // Some grants on the bucket itself are shared with the other prefixes.
        IEnumerable<Grant> shared =
            from other in Prefixes
            from part in (string[])["download", "upload"]
            where other != prefix && ListGrants(part, other).Where(IsOnObjects).All(_grants.Contains)
            from grant in ListGrants(part, other)
            select grant;
        Grant[] removed =
            [.. ListGrants("public", prefix).Append(new(AnonymousAccess.ListAction, _bucketArn)).Except(shared)];

        // A translated policy also grants these actions on versions, which must not stay public.
        IEnumerable<Grant> onVersions = removed.Select(
            grant => grant with { Action = MinioPolicy.FindVersionAction(grant.Action) ?? grant.Action });
        JsonObject[] statements =
        [
            .. PolicyStatements.Read(policy).Where(statement => !Split(statement).Any()),
            .. Join(_grants.Except(removed).Except(onVersions).Union(ListGrants(level, prefix))),
        ];
        return statements.Length == 0
            ? null
            : PolicyStatements.Replace(policy ?? """{"Version":"2012-10-17"}""", statements);
    }

    private static string[] ReadTexts(JsonNode? element) =>
        [.. PolicyStatements.GetItems(element).Select(item => item.ToString())];

    private static JsonArray ToArray(IEnumerable<string?> texts) =>
        new([.. texts.Distinct().Order(StringComparer.Ordinal).Select(text => (JsonNode?)text)]);

    private static JsonNode? FindOnly(JsonNode? node, string name) =>
        node is JsonObject { Count: 1 } single ? single[name] : null;

    /// <returns>Nothing unless the grants express the whole statement.</returns>
    private static IEnumerable<Grant> Split(JsonObject statement)
    {
        if (PolicyStatements.IsDeny(statement)
            || ReadTexts(FindOnly(statement["Principal"], "AWS") ?? statement["Principal"]) is not ["*"])
        {
            return [];
        }

        string?[] prefixes = statement["Condition"] is null or JsonObject { Count: 0 }
            ? [null]
            : [.. ReadTexts(FindOnly(FindOnly(statement["Condition"], "StringEquals"), "s3:prefix"))];
        return from action in ReadTexts(statement["Action"])
               from resource in ReadTexts(statement["Resource"])
               from prefix in prefixes
               select new Grant(action, resource, prefix);
    }

    private static IEnumerable<JsonObject> Join(IEnumerable<Grant> grants)
    {
        foreach (var group in grants.GroupBy(grant => (grant.Resource, grant.ListedPrefix), grant => grant.Action))
        {
            JsonObject statement = new()
            {
                ["Action"] = ToArray(group),
                ["Effect"] = "Allow",
                ["Principal"] = new JsonObject { ["AWS"] = ToArray(["*"]) },
                ["Resource"] = ToArray([group.Key.Resource]),
            };
            if (group.Key.ListedPrefix is { } prefix)
            {
                JsonObject keys = new() { ["s3:prefix"] = ToArray([prefix]) };
                statement["Condition"] = new JsonObject { ["StringEquals"] = keys };
            }

            yield return statement;
        }
    }

    private bool IsOnObjects(Grant grant) => grant.Resource != _bucketArn;

    private bool Allows(string level, string prefix) =>
        ListGrants(level, prefix).All(needed => _grants.Any(grant => grant.Covers(needed)));

    private IEnumerable<Grant> ListGrants(string level, string prefix)
    {
        (List<string> onBucket, List<string> onObjects) = AnonymousAccess.ListActions(level);
        string? listed = prefix.Length == 0 ? null : prefix;
        return onBucket
            .Select(action => new Grant(action, _bucketArn, action == AnonymousAccess.ListAction ? listed : null))
            .Concat(onObjects.Select(action => new Grant(action, $"{_bucketArn}/{prefix}*")));
    }

    /// <summary>One action on one resource. ListedPrefix is the value that a condition requires of s3:prefix.</summary>
    private sealed record Grant(string Action, string Resource, string? ListedPrefix = null)
    {
        public bool Covers(Grant other) => Action == other.Action
            && (ListedPrefix is null || ListedPrefix == other.ListedPrefix)
            && (Resource == other.Resource
                || (Resource.EndsWith('*') && other.Resource.StartsWith(Resource[..^1], StringComparison.Ordinal)));
    }
}
