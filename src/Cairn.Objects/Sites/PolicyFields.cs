using System.Text.Json;
using System.Text.Json.Nodes;

namespace Cairn.Objects.Sites;

/// <summary>A policy as a shared item with one field.</summary>
public sealed class PolicyFields : IItemFields
{
    private const string Field = "document";
    private const string Statement = "Statement";
    private const string Empty = """{"Statement":[]}""";

    public static PolicyFields Instance { get; } = new();

    /// <summary>Removing the policy of a bucket also lifts its Deny statements, so those of a concurrent edit must stay.</summary>
    public bool RemovalWins => false;

    /// <summary>The policy that has the Allow statements which both have, and the Deny statements of either.</summary>
    /// <returns>Null if no statement is left.</returns>
    public static string? Intersect(string earlier, string later)
    {
        if (Parse(earlier) is not { } first || Parse(later) is not { } second)
        {
            return later;
        }

        (JsonNode?[] others, JsonNode?[] own) = (ListStatements(first), ListStatements(second));
        JsonNode?[] kept =
        [
            .. own.Where(statement => IsDeny(statement) || Has(others, statement)),
            .. others.Where(statement => IsDeny(statement) && !Has(own, statement)),
        ];
        second[Statement] = new JsonArray([.. kept.Select(statement => statement?.DeepClone())]);
        return kept.Length == 0 ? null : second.ToJsonString();
    }

    public Dictionary<string, string> Split(string content) => new(StringComparer.Ordinal) { [Field] = content };

    public string? Join(IReadOnlyDictionary<string, string> fields) => fields.GetValueOrDefault(Field);

    public string? Restrict(string field, string? earlier, string? later) =>
        earlier is null || later is null ? Intersect(Empty, earlier ?? later ?? Empty) : Intersect(earlier, later);

    private static JsonObject? Parse(string policy)
    {
        try
        {
            return JsonNode.Parse(policy.TrimStart('\uFEFF')) is JsonObject root && root.ContainsKey(Statement) ? root : null;
        }
        catch (Exception failure) when (failure is JsonException or ArgumentException)
        {
            return null;
        }
    }

    private static JsonNode?[] ListStatements(JsonObject policy) => policy[Statement] is JsonArray list ? [.. list] : [policy[Statement]];

    private static bool IsDeny(JsonNode? statement) => statement is JsonObject fields && fields["Effect"]?.ToString() == "Deny";

    private static bool Has(JsonNode?[] statements, JsonNode? wanted) => statements.Any(one => JsonNode.DeepEquals(one, wanted));
}
