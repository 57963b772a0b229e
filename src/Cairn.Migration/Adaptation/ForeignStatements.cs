using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cairn.Client.S3;
using static Cairn.Client.Settings.PolicyStatements;

namespace Cairn.Migration.Adaptation;

/// <summary>Removes the principals, actions, resources and conditions of a policy that the target rejects.</summary>
/// <remarks>
/// Purpose: only the server knows its vocabulary, and S3 has no request that validates a policy. So each probe is a
/// policy that ends with an invalid statement, and is never stored. The statement before it is valid if the server
/// responds as it does to a statement that is known to be valid.
/// Invariant: an Allow only shrinks. A Deny loses only what no request to the target can match, and otherwise grows.
/// </remarks>
internal sealed partial class ForeignStatements(
    string bucket, string policy, Func<string, Task> putPolicy, List<string> notes)
{
    private static readonly string[] Lists = ["Principal", "Action", "Resource"];

    private string? _validResponse;

    private JsonObject Everything => new()
    {
        ["Effect"] = "Deny",
        ["Principal"] = "*",
        ["Action"] = "s3:*",
        ["Resource"] = new JsonArray($"arn:aws:s3:::{bucket}", $"arn:aws:s3:::{bucket}/*"),
    };

    /// <returns>Null if no statement remains, or if a Deny cannot be kept.</returns>
    public async Task<string?> RemoveAsync()
    {
        JsonObject[] statements = Read(policy);
        _validResponse = statements.Length == 0 ? null : await ProbeAsync(Everything);
        if (_validResponse is null)
        {
            return null;
        }

        List<JsonObject> kept = [];
        foreach ((int index, JsonObject statement) in statements.Index())
        {
            if (await IsValidAsync(statement))
            {
                kept.Add(statement);
                continue;
            }

            List<string> dropped = [];
            bool isSafe = await TryPruneAsync(statement, dropped);
            bool isEmpty = Lists.Any(list => statement[list] is JsonArray { Count: 0 } or JsonObject { Count: 0 });
            string cause = $"the target does not support {(dropped.Count == 0 ? "it" : string.Join(", ", dropped))}";
            if (isSafe && !isEmpty && await IsValidAsync(statement))
            {
                kept.Add(statement);
                notes.Add($"Statement {index + 1} was shortened, because {cause}. Check what it now applies to.");
            }
            else if (!IsDeny(statement) || (isSafe && isEmpty))
            {
                notes.Add($"Statement {index + 1} was dropped, because {cause}.");
            }
            else
            {
                return null;
            }
        }

        return kept.Count == 0 ? null : Replace(policy, kept);
    }

    /// <summary>Returns false if removing what the target rejects could grant more access.</summary>
    private async Task<bool> TryPruneAsync(JsonObject statement, List<string> dropped)
    {
        bool isSafe = true;
        foreach (string list in Lists)
        {
            string negated = "Not" + list;
            string element = statement.ContainsKey(negated) ? negated : list;
            List<string> values = await PruneListAsync(statement, element, list);
            dropped.AddRange(values);
            if (element == negated)
            {
                isSafe &= values.Count == 0 || IsDeny(statement);
            }
            else if (IsDeny(statement))
            {
                isSafe &= values.All(value => CannotMatch(list, value));
            }

            if (statement[negated] is JsonArray { Count: 0 } or JsonObject { Count: 0 })
            {
                statement.Remove(negated);
                statement[list] = Everything[list]!.DeepClone();
            }
        }

        List<string> conditions = await PruneConditionsAsync(statement["Condition"] as JsonObject ?? []);
        dropped.AddRange(conditions.Select(key => $"the condition on {key}"));
        return isSafe && (conditions.Count == 0 || IsDeny(statement));
    }

    private async Task<List<string>> PruneListAsync(JsonObject statement, string element, string list)
    {
        if (statement[element] is not JsonObject principals)
        {
            return await PruneValuesAsync(statement, element, value => IsValidAsync(list, value));
        }

        List<string> dropped = [];
        foreach (string type in principals.Select(pair => pair.Key).ToArray())
        {
            dropped.AddRange(await PruneValuesAsync(
                principals, type, value => IsValidAsync(list, new JsonObject { [type] = value })));
            if (principals[type] is JsonArray { Count: 0 })
            {
                principals.Remove(type);
            }
        }

        return dropped;
    }

    private static async Task<List<string>> PruneValuesAsync(
        JsonObject parent, string name, Func<JsonNode, Task<bool>> isValid)
    {
        JsonArray kept = [];
        List<string> dropped = [];
        foreach (JsonNode value in GetItems(parent[name]))
        {
            if (await isValid(value.DeepClone()))
            {
                kept.Add(value);
            }
            else
            {
                dropped.Add(value.ToString());
            }
        }

        if (dropped.Count > 0)
        {
            parent[name] = kept;
        }

        return dropped;
    }

    private async Task<List<string>> PruneConditionsAsync(JsonObject conditions)
    {
        List<string> dropped = [];
        foreach ((string comparison, JsonNode? node) in conditions.ToArray())
        {
            JsonObject keys = node as JsonObject ?? [];
            foreach ((string key, JsonNode? values) in keys.ToArray())
            {
                JsonObject single = new() { [comparison] = new JsonObject { [key] = values?.DeepClone() } };
                if (!await IsValidAsync("Condition", single))
                {
                    keys.Remove(key);
                    dropped.Add(key);
                }
            }

            if (node is JsonObject { Count: 0 })
            {
                conditions.Remove(comparison);
            }
        }

        return dropped;
    }

    // A plain name may be a user of MinIO, and a resource with a variable may lie in the bucket.
    private static bool CannotMatch(string list, string value) => list switch
    {
        "Principal" => PrincipalOfAws().IsMatch(value),
        "Resource" => !value.Contains("${", StringComparison.Ordinal),
        _ => true,
    };

    private Task<bool> IsValidAsync(string element, JsonNode value)
    {
        JsonObject statement = Everything;
        statement[element] = value;
        return IsValidAsync(statement);
    }

    private async Task<bool> IsValidAsync(JsonObject statement) => await ProbeAsync(statement) == _validResponse;

    private async Task<string?> ProbeAsync(JsonObject statement)
    {
        try
        {
            await putPolicy(Replace(policy, [statement, new JsonObject { ["Effect"] = "Probe" }]));
            return null;
        }
        catch (S3Exception refusal) when (refusal.Code == "MalformedPolicy")
        {
            return refusal.Message;
        }
    }

    /// <summary>CloudFront, an identity provider, or the unique ID that AWS shows for a deleted user or role.</summary>
    [GeneratedRegex(@"^arn:aws[a-z-]*:iam::(cloudfront:|\d+:(saml|oidc)-provider/)|^A(IDA|ROA)[A-Z0-9]{12,}\z")]
    private static partial Regex PrincipalOfAws();
}
