using System.Text.Json;
using Cairn.Security.Policies.Patterns;

namespace Cairn.Security.Policies.Documents;

/// <summary>Reads policies in AWS's language, versions 2012-10-17 and 2008-10-17.</summary>
/// <remarks>
/// Purpose: accepts what AWS accepts and refuses what could not do what its author wants: an element, action, operator or
/// condition key that does not exist. Actions and resources of other AWS services match nothing.
/// The names of elements and operators are written as AWS writes them; the case of
/// actions and condition keys does not count.
/// Failure: a refusal names the statement, the element, and the way out.
/// See: "Grammar of the IAM JSON policy language" in AWS's guide.
/// </remarks>
public static class PolicyParser
{
    /// <summary>AWS's limit for the policy of a bucket.</summary>
    public const int MaxSizeBytes = 20_480;

    private const string VersionWithVariables = "2012-10-17";
    private const string VersionWithoutVariables = "2008-10-17";

    private static readonly string[] Elements = ["Version", "Id", "ID", "Statement"];

    /// <summary>Reads a policy for users, groups, sessions or roles.</summary>
    /// <param name="name">What administrators know it by.</param>
    /// <param name="kind">Identity, Session or Trust.</param>
    /// <param name="json">The document.</param>
    /// <param name="problem">Why it is refused; null when it is not.</param>
    public static PolicyDocument? ParseIdentityPolicy(
        string name, PolicyKind kind, ReadOnlyMemory<byte> json, out string? problem) =>
        Parse(name, kind, "", json, out problem);

    /// <summary>Reads the policy of a bucket.</summary>
    public static PolicyDocument? ParseBucketPolicy(string bucket, ReadOnlyMemory<byte> json, out string? problem) =>
        Parse("", PolicyKind.Bucket, bucket, json, out problem);

    private static PolicyDocument? Parse(
        string name, PolicyKind kind, string bucket, ReadOnlyMemory<byte> json, out string? problem)
    {
        if (json.Length > MaxSizeBytes)
        {
            problem = $"The policy has {json.Length:N0} bytes; at most {MaxSizeBytes:N0} are allowed. "
                + "Merge statements that differ in one element, or use wildcards.";
            return null;
        }

        using JsonDocument? document = PolicyJson.Parse(json, out problem);
        if (document is null)
        {
            return null;
        }

        var problems = new PolicyProblems();
        PolicyDocument? policy = Read(name, kind, bucket, document.RootElement, problems);
        problem = problems.First;
        return problem is null ? policy : null;
    }

    private static PolicyDocument? Read(
        string name, PolicyKind kind, string bucket, JsonElement root, PolicyProblems problems)
    {
        Dictionary<string, JsonElement>? elements = ElementReader.ReadObject(root, "The policy", Elements, problems);
        if (elements is null)
        {
            return null;
        }

        string version = ElementReader.ReadText(elements, "Version", problems) ?? VersionWithoutVariables;
        if (version is not VersionWithVariables and not VersionWithoutVariables)
        {
            problems.Add($"Version is {version}; write {VersionWithVariables}.");
        }

        if (!elements.TryGetValue("Statement", out JsonElement list))
        {
            problems.Add("The policy has no Statement; write \"Statement\": [ ... ].");
            return null;
        }

        JsonElement[] items = list.ValueKind == JsonValueKind.Array ? [.. list.EnumerateArray()] : [list];
        if (items.Length == 0)
        {
            problems.Add("Statement is empty; write at least one statement.");
        }

        var reader = new StatementReader(
            kind, bucket, version == VersionWithVariables ? PolicyTextSyntax.Variables : PolicyTextSyntax.None, problems);
        var statements = new List<PolicyStatement>(items.Length);
        var sids = new HashSet<string>(StringComparer.Ordinal);
        foreach (JsonElement item in items)
        {
            if (problems.First is not null || reader.Read(item, statements.Count + 1) is not { } statement)
            {
                return null;
            }

            problems.HasNewSyntax |= statement.Sid.Length > 0 && !sids.Add(statement.Sid);
            statements.Add(statement);
        }

        // MinIO writes "ID".
        string? id = ElementReader.ReadText(elements, "Id", problems) ?? ElementReader.ReadText(elements, "ID", problems);
        bool isNew = problems.HasNewSyntax || elements.ContainsKey("ID");
        return problems.First is null ? new PolicyDocument(name, kind, statements) { Id = id, HasNewSyntax = isNew } : null;
    }
}
