using System.IO.Enumeration;
using System.Text.Json;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.S3.Buckets;
using Cairn.S3.Requests;
using Cairn.Security.Policies.Documents;

namespace Cairn.S3.Routing;

/// <summary>Finds the statements of a bucket policy that no request can match, and that AWS therefore refuses.</summary>
/// <remarks>Only new policies are checked. A stored policy with such a statement keeps loading.</remarks>
internal static class BucketPolicyReach
{
    private static readonly string[] ListingKeys = ["s3:prefix", "s3:delimiter", "s3:max-keys"];

    private static readonly (string Action, bool IsOnObject)[] Actions =
    [
        .. from row in OperationTable.Rows
           where !row.IsAuthorizedByKey && row.Level != ResourceLevel.Service
           from action in new[] { row.Action, row.VersionAction, row.ReplicationAction }.OfType<string>()
           select (action, row.Level == ResourceLevel.Object),
    ];

    /// <summary>Parses a policy that a client wants to store.</summary>
    /// <remarks>Cairn's own client sends no User-Agent. It restores and compares policies, so they must stay as it sends them.</remarks>
    /// <exception cref="S3Exception">MalformedPolicy, with the reason.</exception>
    public static string Parse(S3Call call, ReadOnlyMemory<byte> document) =>
        Parse(call.Bucket, call.Request.Headers.UserAgent.Count == 0 ? document : MinioRestrictions.Keep(call, document));

    public static string Parse(string bucket, ReadOnlyMemory<byte> document)
    {
        string text = BucketPolicy.Parse(bucket, document);
        return FindProblem(bucket, document) is { } problem ? throw new S3Exception(S3Error.MalformedPolicy.Because(problem)) : text;
    }

    /// <param name="bucket">The bucket that the policy belongs to.</param>
    /// <param name="policy">A document that the parser has accepted.</param>
    /// <returns>A sentence about the first such statement; null if there is none.</returns>
    private static string? FindProblem(string bucket, ReadOnlyMemory<byte> policy)
    {
        using JsonDocument document = PolicyJson.Parse(policy, out _)!;
        foreach ((int index, JsonElement statement) in GetItems(document.RootElement, "Statement").Index())
        {
            string[] actions = [.. GetItems(statement, "Action").Select(action => action.GetString()!)];
            if ((CheckResources(bucket, statement, actions) ?? CheckConditions(statement, actions)) is { } problem)
            {
                return $"Statement {index + 1}: {problem}.";
            }
        }

        return null;
    }

    private static string? CheckResources(string bucket, JsonElement statement, string[] actions)
    {
        string[] resources = [.. GetItems(statement, "Resource").Select(resource => resource.GetString()!)];
        bool hasBucket = resources.Any(resource => !resource.Contains('/', StringComparison.Ordinal));
        bool hasObjects = resources.Any(resource => resource.AsSpan().ContainsAny("/*?"));
        foreach (string action in resources.Length == 0 ? [] : actions)
        {
            bool[] needs = [.. Actions.Where(known => Matches(action, known.Action)).Select(known => known.IsOnObject)];
            if (needs.Length > 0 && !needs.Any(isOnObject => isOnObject ? hasObjects : hasBucket))
            {
                string missing = needs[0] ? $"{bucket}/*" : bucket;
                return $"Action {action} does not apply to any resource in the statement; add arn:aws:s3:::{missing}";
            }
        }

        return null;
    }

    private static string? CheckConditions(JsonElement statement, string[] actions)
    {
        bool canList = actions.Length == 0 || Actions.Any(known =>
            known.Action.StartsWith("s3:ListBucket", StringComparison.Ordinal) && actions.Any(action => Matches(action, known.Action)));
        if (canList || !statement.TryGetProperty("Condition", out JsonElement operators))
        {
            return null;
        }

        string? key = operators.EnumerateObject()
            .SelectMany(comparison => comparison.Value.EnumerateObject(), (_, condition) => condition.Name)
            .FirstOrDefault(name => ListingKeys.Contains(name, StringComparer.OrdinalIgnoreCase));
        return key is null ? null : $"the condition key {key} applies only to listings; to restrict objects, put the prefix in Resource";
    }

    private static bool Matches(string pattern, string action) => FileSystemName.MatchesSimpleExpression(pattern, action);

    private static JsonElement[] GetItems(JsonElement parent, string name)
    {
        if (!parent.TryGetProperty(name, out JsonElement value))
        {
            return [];
        }

        return value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray()] : [value];
    }
}
