using Cairn.Security.Policies.Actions;
using Cairn.Security.Policies.Documents;
using Cairn.Security.Policies.Patterns;

namespace Cairn.Security.Policies;

/// <summary>Whether somebody may surely do all that a statement is about.</summary>
/// <remarks>
/// Purpose: who administers users must not give rights that he has not himself.
/// Method: each action and resource of the statement has to be covered by one statement that allows it without conditions, and the
/// action must not be denied anywhere. This can refuse what would be right, never the other way round.
/// </remarks>
internal static class RightsCoverage
{
    /// <summary>Stands for anything at all: no literal text of a policy has it.</summary>
    private const char Anything = '\uFFFF';

    /// <param name="own">Of whoever gives the rights.</param>
    /// <param name="statement">What he gives.</param>
    /// <param name="isRoot">Root is behind his key: only the policy of the session limits it.</param>
    /// <returns>The action that is not covered; null when all are.</returns>
    public static string? FindMissing(CallerPolicies? own, PolicyStatement statement, bool isRoot = false)
    {
        if (own is null)
        {
            // A caller without policies, who is not root, has no rights.
            return statement.Actions.Select(PolicyActions.GetName).FirstOrDefault();
        }

        string[] resources = statement.Resources is { IsNegated: false } set
            ? [.. set.Resources.Select(Describe)]
            : [Anything.ToString()];
        foreach (int action in statement.Actions)
        {
            IEnumerable<string> asked = PolicyActions.HasResource(action) ? resources : [Anything.ToString()];
            if (!asked.All(resource => (isRoot || IsAllowed(own.Identity, action, resource))
                && (own.Session is null || IsAllowed([own.Session], action, resource))))
            {
                return PolicyActions.GetName(action);
            }
        }

        return null;
    }

    private static bool IsAllowed(IReadOnlyList<PolicyDocument> policies, int action, string resource)
    {
        PolicyStatement[] about = [.. policies.SelectMany(policy => policy.Statements).Where(own => own.Actions.Contains(action))];
        return about.All(own => own.Effect == PolicyEffect.Allow)
            && about.Any(own => own.Conditions.Length == 0
                && (!(PolicyActions.HasResource(action) || (PolicyActions.IsOfTables(action) && own.Resources is not null))
                    || (own.Resources is { IsNegated: false } set && set.Resources.Any(pattern => Covers(pattern, resource)))));
    }

    private static bool Covers(PolicyText pattern, string resource) =>
        !pattern.HasVariables
        && pattern.Parts.All(part => part.Kind != PatternPartKind.AnyCharacter)
        && new WildcardPattern(pattern.Parts).IsMatch(resource);

    private static string Describe(PolicyText pattern) => string.Concat(
        pattern.Parts.Select(part => part.Kind == PatternPartKind.Literal ? part.Text : Anything.ToString()));
}
