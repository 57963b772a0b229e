using Cairn.Security.Policies.Actions;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Policies;

/// <summary>Decides who may assume a role.</summary>
/// <remarks>
/// Invariants: nobody, not even root, assumes a role unless its trust policy allows it. If that policy names only the
/// account, the user's policies must also allow it. So must the policy of an access key, which the role would escape.
/// </remarks>
internal static class TrustRules
{
    public static bool Allow(
        RoleArn role, PolicyDocument trust, Identity caller, CallerPolicies? policies, RequestContext context)
    {
        int action = caller.IsFederated ? PolicyActions.AssumeRoleWithWebIdentity : PolicyActions.AssumeRole;
        AccessRequest request = new(caller, PolicyActions.GetName(action), "", RoleResources.PathOf(role))
        {
            Policies = policies,
            Context = context,
        };
        AccessDecision own = AccessRules.Decide(request);
        if (own.Reason == AccessReason.StatementDenies || Has(trust, PolicyEffect.Deny, PrincipalReach.Account))
        {
            return false;
        }

        if (own.Verdict == AccessVerdict.Allowed && !caller.IsFederated)
        {
            return Has(trust, PolicyEffect.Allow, PrincipalReach.Account);
        }

        return Has(trust, PolicyEffect.Allow, PrincipalReach.User)
            && (policies?.Session is not { } limit || Has(limit, PolicyEffect.Allow, PrincipalReach.Account));

        bool Has(PolicyDocument policy, PolicyEffect effect, PrincipalReach reach) =>
            policy.Index.Find(effect, request, action, "", reach) is not null;
    }
}
