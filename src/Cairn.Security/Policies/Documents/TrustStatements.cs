using Cairn.Security.Policies.Actions;

namespace Cairn.Security.Policies.Documents;

/// <summary>Finds statements of a trust policy that could not do what their author wants.</summary>
internal static class TrustStatements
{
    public static string? FindProblem(PolicyEffect effect, PrincipalSet principals, int[] actions, bool hasResource)
    {
        if (hasResource || principals.IsNegated)
        {
            return "a trust policy cannot have Resource, NotResource or NotPrincipal; use Principal and Condition";
        }

        if (principals.Principals.Any(one => one.IsRole || one is { Reach: PrincipalReach.Caller, IsEverybody: false }))
        {
            return "Principal names a role or a session, but temporary credentials cannot assume a role; name a user";
        }

        if (principals.Principals.Any(one => one.HasPath))
        {
            return "Principal names a user with a path; write user/NAME, or use Federated for the user of a provider";
        }

        bool takesTokens = actions.Contains(PolicyActions.AssumeRoleWithWebIdentity);
        if (effect == PolicyEffect.Allow && takesTokens && principals.Principals.Any(one => one.IsEverybody))
        {
            return "Principal * would accept the tokens of all providers; write {\"Federated\": \"PROVIDER\"}";
        }

        return !takesTokens && actions.Length > 0 && principals.Principals.Any(one => one.IsProvider)
            ? "a Federated principal needs the action sts:AssumeRoleWithWebIdentity"
            : null;
    }
}
