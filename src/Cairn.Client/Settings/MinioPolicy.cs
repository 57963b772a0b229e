using System.IO.Enumeration;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Cairn.Client.Settings;

/// <summary>Rewrites a policy of MinIO so that it means here what it meant there. Cairn reads policies as AWS does.</summary>
/// <remarks>
/// Invariant: rewriting a rewritten policy changes nothing, so a client may read a policy and store it again.
/// See: docs/migrate/migrate.md.
/// </remarks>
public sealed class MinioPolicy
{
    private const string Arn = "arn:aws:s3:::";
    private const string GetObject = "s3:GetObject";
    private const string GetVersion = "s3:GetObjectVersion";
    private const string ListVersions = "s3:ListBucketVersions";

    /// <summary>MinIO asks for the first action of each pair where AWS asks for the second.</summary>
    private static readonly (string Plain, string OnVersion)[] Pairs =
    [
        (GetObject, GetVersion),
        ("s3:ListBucket", ListVersions),
        ("s3:DeleteObject", "s3:DeleteObjectVersion"),
        ("s3:GetObjectTagging", "s3:GetObjectVersionTagging"),
        ("s3:PutObjectTagging", "s3:PutObjectVersionTagging"),
        ("s3:DeleteObjectTagging", "s3:DeleteObjectVersionTagging"),
    ];

    /// <summary>MinIO does not ask for the second action of each pair when a request does both. Granting it would allow more.</summary>
    private static readonly (string Action, string Further, string Request)[] Unchecked =
    [
        ("s3:PutObject", "s3:PutObjectTagging", "an upload with tags"),
        (GetObject, "s3:GetObjectTagging", "a copy of an object with tags"),
    ];

    private readonly List<string> _notes = [];
    private readonly List<string> _differences = [];
    private readonly List<string> _gains = [];

    private MinioPolicy()
    {
    }

    /// <summary>Translates a policy. A malformed one is returned as it is.</summary>
    /// <param name="json">The policy in UTF-8.</param>
    /// <param name="isOfBucket">True for a bucket policy, and false for that of a user, group or access key.</param>
    public static PolicyTranslation Rewrite(byte[] json, bool isOfBucket = false) => Translate(json, (policy, statement) =>
    {
        if (!isOfBucket)
        {
            policy.RemovePrincipals(statement);
        }

        policy.RewriteActions(statement);
        policy.RewriteResources(statement);
    });

    /// <summary>Translates only what a policy denies or excludes from a grant. A malformed one is returned as it is.</summary>
    /// <remarks>
    /// Grants stay as they are, because MinIO's clients edit a bucket policy by the actions that they know. They would leave an added
    /// action behind when they make the bucket private.
    /// </remarks>
    public static byte[] RewriteRestrictions(byte[] json) => Translate(json, static (policy, statement) =>
    {
        bool isDenial = PolicyStatements.IsDeny(statement);
        string element = isDenial ? "Action" : "NotAction";
        List<string> actions = Read(statement, element);
        policy.AddImplied(actions);
        Write(statement, element, actions);
        if (statement.ContainsKey(isDenial ? "Resource" : "NotResource"))
        {
            policy.RewriteResources(statement);
        }
    }).Policy;

    /// <summary>Returns the action on versions that a translation adds beside an action, or null.</summary>
    public static string? FindVersionAction(string action) => Array.Find(Pairs, pair => pair.Plain == action).OnVersion;

    private static PolicyTranslation Translate(byte[] json, Action<MinioPolicy, JsonObject> rewrite)
    {
        try
        {
            JsonNode? root = JsonNode.Parse(json);
            MinioPolicy policy = new();
            JsonNode? statements = root?["Statement"];
            foreach (JsonObject statement in (statements is JsonArray list ? [.. list] : new[] { statements }).OfType<JsonObject>())
            {
                rewrite(policy, statement);
            }

            RemoveEmptyStatements(root, statements);
            policy.EnableVariables(root);
            byte[] rewritten = policy._notes.Count == 0
                ? json
                : Encoding.UTF8.GetBytes(root!.ToJsonString(PolicyStatements.Unescaped));
            return new PolicyTranslation(rewritten, [.. policy._notes.Union(policy._differences)])
            {
                Differences = [.. policy._differences.Distinct()],
                Gains = [.. policy._gains.Distinct()],
            };
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException or ArgumentException)
        {
            // The server says what is wrong with it.
            return new PolicyTranslation(json, []);
        }
    }

    /// <summary>A statement whose actions have all been removed had no effect. Users may still be attached to its policy.</summary>
    private static void RemoveEmptyStatements(JsonNode? root, JsonNode? statements)
    {
        static bool IsEmpty(JsonNode? statement) => statement?["Action"] is JsonArray { Count: 0 };
        if (statements is JsonArray list ? list.RemoveAll(IsEmpty) > 0 && list.Count == 0 : IsEmpty(statements))
        {
            root!["Statement"] = JsonNode.Parse($$"""[{"Effect":"Deny","Action":"s3:*","Resource":"{{Arn}}-"}]""");
        }
    }

    private void RemovePrincipals(JsonObject statement)
    {
        foreach (string element in (string[])["Principal", "NotPrincipal"])
        {
            if (statement.Remove(element))
            {
                _notes.Add($"Removed {element}, because MinIO ignores it outside bucket policies.");
            }
        }
    }

    private void EnableVariables(JsonNode? root)
    {
        if (root is not null && string.IsNullOrEmpty((string?)root["Version"])
            && root.ToJsonString().Contains("${", StringComparison.Ordinal))
        {
            root["Version"] = "2012-10-17";
            _notes.Add("Added Version, because MinIO replaces variables even without it.");
        }
    }

    private void RewriteActions(JsonObject statement)
    {
        string element = statement.ContainsKey("NotAction") ? "NotAction" : "Action";
        bool isGrant = element == "Action" && (string?)statement["Effect"] == "Allow";
        bool isDenial = element == "Action" && !isGrant;
        List<string> actions = Read(statement, element);
        if (isDenial && Has(actions, "s3:ListBucket") != Has(actions, ListVersions))
        {
            _differences.Add("In Cairn, a Deny blocks version listings. "
                + "MinIO allows them if either s3:ListBucket or s3:ListBucketVersions is still permitted.");
        }

        AddImplied(actions);
        foreach ((string plain, string onVersion) in Pairs.Where(pair => !Has(actions, pair.Plain) && Has(actions, pair.OnVersion)))
        {
            if ((isGrant && onVersion != ListVersions) || (isDenial && onVersion.EndsWith("Tagging", StringComparison.Ordinal)))
            {
                if (actions.RemoveAll(action => action.Equals(onVersion, StringComparison.OrdinalIgnoreCase)) > 0)
                {
                    _notes.Add($"Removed {onVersion}, because it has no effect in MinIO without {plain}.");
                }

                if (Has(actions, onVersion))
                {
                    string verb = isGrant ? "allows" : "denies";
                    AddDifference(
                        $"A wildcard {verb} {onVersion} in Cairn; in MinIO it had no effect without {plain}.", isGrant);
                }
            }
        }

        foreach ((string action, string further, string request) in Unchecked)
        {
            bool hasAction = Has(actions, action);
            if (hasAction != Has(actions, further) && (hasAction ? isGrant : isDenial))
            {
                _differences.Add($"In Cairn, {request} also needs {further}. Check that this action is allowed for the same objects.");
            }
        }

        Write(statement, element, actions);
    }

    private void AddImplied(List<string> actions)
    {
        foreach ((string given, string implied) in Pairs.Prepend((GetVersion, GetObject)))
        {
            if (Has(actions, given) && !Has(actions, implied))
            {
                Add(actions, implied, $"{given} includes it in MinIO");
            }
        }
    }

    private void RewriteResources(JsonObject statement)
    {
        string element = statement.ContainsKey("NotResource") ? "NotResource" : "Resource";
        List<string> resources = Read(statement, element);
        List<string> actions = Read(statement, "Action");
        if (actions.Count > 0 && actions.All(IsOnlyForObjects))
        {
            return;
        }

        foreach (string resource in resources.ToArray())
        {
            if (!resource.StartsWith(Arn, StringComparison.Ordinal)
                || resource.Split('/') is not [var bucket, "*"]
                || resources.Contains(bucket))
            {
                continue;
            }

            // A wildcard in the middle of the name would also match the keys of other buckets.
            if (bucket.TrimEnd('*').AsSpan().ContainsAny('*', '?'))
            {
                AddDifference(
                    $"{resource} includes the buckets themselves in MinIO, but not in Cairn. "
                    + $"Add the buckets' ARNs to {element}.",
                    isGain: PolicyStatements.IsDeny(statement) == (element == "Resource"));
            }
            else
            {
                Add(resources, bucket, $"{resource} includes the bucket in MinIO");
            }
        }

        Write(statement, element, resources);
    }

    private void Add(List<string> items, string item, string reason)
    {
        items.Add(item);
        _notes.Add($"Added {item}, because {reason}.");
    }

    private void AddDifference(string difference, bool isGain)
    {
        _differences.Add(difference);
        if (isGain)
        {
            _gains.Add(difference);
        }
    }

    private static bool IsOnlyForObjects(string action) =>
        !action.Contains("Bucket", StringComparison.OrdinalIgnoreCase)
        && (action.Contains("Object", StringComparison.OrdinalIgnoreCase)
            || action is "s3:AbortMultipartUpload" or "s3:ListMultipartUploadParts");

    private static bool Has(List<string> patterns, string action) =>
        patterns.Exists(pattern => FileSystemName.MatchesSimpleExpression(pattern, action));

    private static List<string> Read(JsonObject statement, string element) => statement[element] switch
    {
        null => [],
        JsonArray list => [.. list.Select(item => (string?)item ?? "")],
        var one => [one.GetValue<string>()],
    };

    private static void Write(JsonObject statement, string element, List<string> items)
    {
        if (statement.ContainsKey(element))
        {
            statement[element] = new JsonArray([.. items.Select(item => JsonValue.Create(item))]);
        }
    }
}
