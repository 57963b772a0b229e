using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Cairn.Client.Settings;

/// <summary>Inspects and rewrites the statements of a bucket policy. A null or invalid policy has none.</summary>
public static class PolicyStatements
{
    /// <summary>The store's own account has the same ID in every Cairn.</summary>
    private const string RootArn = "arn:aws:iam::000000000000:root";

    /// <summary>The size of a policy is limited, so as little as possible is escaped.</summary>
    internal static readonly JsonSerializerOptions Unescaped =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Returns copies of the statements.</summary>
    public static JsonObject[] Read(string? policy)
    {
        try
        {
            return [.. GetItems((Parse(policy ?? "{}") as JsonObject)?["Statement"]).OfType<JsonObject>()];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    /// <summary>Replaces the statements of a policy that has some.</summary>
    public static string Replace(string policy, IEnumerable<JsonObject> statements)
    {
        JsonNode root = Parse(policy)!;
        root["Statement"] = new JsonArray([.. statements.Select(statement => statement.DeepClone())]);
        return root.ToJsonString(Unescaped);
    }

    /// <summary>Returns copies of the values of an element, which may be a list, a single value or absent.</summary>
    public static JsonNode[] GetItems(JsonNode? element)
    {
        JsonNode?[] items = element is JsonArray list ? [.. list] : [element];
        return [.. items.OfType<JsonNode>().Select(item => item.DeepClone())];
    }

    /// <summary>Whether the statement's effect is anything other than Allow.</summary>
    public static bool IsDeny(JsonObject statement) => statement["Effect"]?.ToString() != "Allow";

    /// <summary>Whether the policy has a Deny statement.</summary>
    public static bool HasDeny(string? policy) => Read(policy).Any(IsDeny);

    /// <summary>Returns the policy in a form whose Deny statements cannot stop the store's root from writing.</summary>
    /// <returns>The same text if the policy denies root nothing but reading.</returns>
    /// <remarks>Root gains nothing that it could not take, because it may always replace a bucket's policy.</remarks>
    public static string ExemptRoot(string policy)
    {
        JsonObject[] statements = Read(policy);
        bool isChanged = false;
        foreach (JsonObject statement in statements.Where(MayDenyWrites))
        {
            JsonObject keys = EnsureObject(EnsureObject(statement, "Condition"), "ArnNotEquals");
            string key = keys.Select(pair => pair.Key).Append("aws:PrincipalArn")
                .First(name => name.Equals("aws:PrincipalArn", StringComparison.OrdinalIgnoreCase));
            JsonNode[] exempt = GetItems(keys[key]);
            if (!exempt.Any(arn => arn.ToString() == RootArn))
            {
                keys[key] = new JsonArray([.. exempt, RootArn]);
                isChanged = true;
            }
        }

        return isChanged ? Replace(policy, statements) : policy;
    }

    /// <summary>Whether a statement allows something to everyone, with or without a condition.</summary>
    internal static bool MayBePublic(string? policy) => Read(policy).Any(statement =>
        !IsDeny(statement) && statement["Principal"]?.ToJsonString().Contains('*', StringComparison.Ordinal) != false);

    private static bool MayDenyWrites(JsonObject statement)
    {
        static bool IsRead(string action) => action.StartsWith("s3:Get", StringComparison.OrdinalIgnoreCase)
            || action.StartsWith("s3:List", StringComparison.OrdinalIgnoreCase);
        return IsDeny(statement)
            && (statement.ContainsKey("NotAction") || !GetItems(statement["Action"]).All(a => IsRead(a.ToString())));
    }

    private static JsonObject EnsureObject(JsonObject parent, string name)
    {
        parent[name] ??= new JsonObject();

        // An element of another type stays as it is, so that the server rejects the policy.
        return parent[name] as JsonObject ?? [];
    }

    private static JsonNode? Parse(string policy) =>
        JsonNode.Parse(policy.TrimStart('\uFEFF'), null, new() { AllowDuplicateProperties = false });
}
