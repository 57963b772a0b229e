namespace Cairn.Operator.Connections;

/// <summary>Evaluates a store's access rules for one namespace. Whatever no rule allows is forbidden.</summary>
internal sealed class NamespaceAccess(IReadOnlyList<AccessRule> rules, string space)
{
    // The store keeps its own data in buckets such as cairn-tables, which a wildcard must not give away.
    private const string ReservedPrefix = "cairn-";

    public bool IsListed => Rules.Any();

    private IEnumerable<AccessRule> Rules => rules.Where(rule => Matches(rule.Namespaces, space));

    /// <summary>Finds the rule that limits a bucket's settings, or null if the namespace may not have this bucket.</summary>
    public AccessRule? FindRule(string bucket) => Rules.FirstOrDefault(rule => Covers(rule.Create, bucket) || Covers(rule.Adopt, bucket));

    public bool MayCreate(string bucket) => Rules.Any(rule => Covers(rule.Create, bucket));

    public bool MayAdopt(string bucket) => Rules.Any(rule => Covers(rule.Adopt, bucket));

    public bool MayAdoptByExactName(string bucket) => Rules.Any(rule => rule.Adopt.Contains(bucket));

    /// <summary>In a pattern, {namespace} stands for the namespace, and a final * for any text.</summary>
    public bool Matches(string[] patterns, string text) => patterns
        .Select(pattern => pattern.Replace("{namespace}", space, StringComparison.Ordinal))
        .Any(pattern => pattern.EndsWith('*') ? text.StartsWith(pattern[..^1], StringComparison.Ordinal) : text == pattern);

    private bool Covers(string[] patterns, string bucket) =>
        bucket.StartsWith(ReservedPrefix, StringComparison.Ordinal) ? patterns.Contains(bucket) : Matches(patterns, bucket);
}
