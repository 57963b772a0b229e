using System.Text.Json;

namespace Cairn.Security.Policies.Documents;

/// <summary>Reads what a Principal or NotPrincipal element lists.</summary>
internal static class PrincipalReader
{
    /// <summary>
    /// The kinds of principals. Federated is missing: only policies of roles name identity providers.
    /// </summary>
    private static readonly string[] Types = ["AWS", "CanonicalUser", "Service"];

    private static readonly string[] TrustTypes = ["AWS", "Federated", "Service"];

    /// <param name="json">The element.</param>
    /// <param name="kind">Bucket or Trust.</param>
    /// <param name="where">Begins the sentence of a refusal.</param>
    /// <param name="problems">Takes what is wrong.</param>
    public static List<Principal> Read(JsonElement json, PolicyKind kind, string where, PolicyProblems problems)
    {
        if (json.ValueKind == JsonValueKind.String && json.ValueEquals("*"))
        {
            return [Principal.Everybody];
        }

        var principals = new List<Principal>();
        string[] types = kind == PolicyKind.Trust ? TrustTypes : Types;
        foreach ((string type, JsonElement value) in ElementReader.ReadObject(json, where, types, problems) ?? [])
        {
            foreach (string text in ElementReader.ReadTexts(value, $"{where} {type}", takesValues: false, problems))
            {
                string? problem = null;
                Principal? principal = type switch
                {
                    "AWS" => Principal.Parse(text, out problem),
                    "Federated" => Principal.ParseProvider(text, out problem),
                    "CanonicalUser" => new Principal(PrincipalReach.Account, text),
                    _ => new Principal(PrincipalReach.None),
                };
                if (principal is null)
                {
                    problems.Add($"{where} {problem}");
                    return principals;
                }

                principals.Add(principal);
            }
        }

        if (principals.Count == 0)
        {
            problems.Add($"{where} specifies no principal; write \"*\" for everyone, or {{\"AWS\": [ ... ]}}");
        }

        return principals;
    }
}
