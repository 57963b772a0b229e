using System.Text.Json;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Connections;

/// <summary>Writes the policy of a key or a role, whose Id names the Kubernetes cluster that has issued it.</summary>
/// <remarks>Purpose: clusters can share a store, and each knows only which of its own resources are gone.</remarks>
internal static class IssuedPolicy
{
    private const string Prefix = $"{ResourceKind.Group}/cluster/";

    public static JsonElement Build(string cluster, IEnumerable<object> statements) =>
        JsonSerializer.SerializeToElement(
            new { Version = "2012-10-17", Id = Prefix + cluster, Statement = statements });

    public static JsonElement BuildDenial(string cluster) =>
        Build(cluster, [new { Effect = "Deny", Action = "s3:*", Resource = "arn:aws:s3:::*" }]);

    public static string? FindCluster(JsonElement? policy)
    {
        if (policy is not { ValueKind: JsonValueKind.Object } document || !document.TryGetProperty("Id", out var id))
        {
            return null;
        }

        string text = id.ToString();
        return text.StartsWith(Prefix, StringComparison.Ordinal) ? text[Prefix.Length..] : null;
    }

    public static bool Matches(JsonElement? stored, JsonElement wanted) =>
        stored is { } document && JsonElement.DeepEquals(document, wanted);
}
