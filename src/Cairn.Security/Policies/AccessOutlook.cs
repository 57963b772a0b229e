using Cairn.Security.Policies.Acls;
using Cairn.Security.Policies.Actions;
using Cairn.Security.Policies.Documents;
using Cairn.Security.Policies.Patterns;

namespace Cairn.Security.Policies;

/// <summary>Tells a page what is not worth offering, before the name of the object or bucket is known.</summary>
/// <remarks>
/// Invariant: it errs only towards hope. Conditions, variables and denials are left to <see cref="AccessRules"/>, which alone decides.
/// </remarks>
public static class AccessOutlook
{
    /// <summary>Whether nothing allows the action for any key that begins with that of the request; without a bucket, anywhere.</summary>
    public static bool IsHopeless(AccessRequest request)
    {
        if (!PolicyActions.TryFind(request.Action, out int action))
        {
            return true;
        }

        string start = request.Bucket.Length == 0 ? "" : $"{request.Bucket}/{request.Key}";
        bool isOwn = (request.Identity.Kind == IdentityKind.Root || request.Policies?.Identity.Any(MayAllow) == true)
            && (request.Policies?.Session is null || MayAllow(request.Policies.Session));
        AclPermission listed = AclActions.OnBucket(request.Action);
        return !isOwn
            && !MayAllow(request.BucketAccess?.Policy)
            && (listed == AclPermission.None || !(request.BucketAccess?.Acl?.Match(request.Identity, listed, ignoresPublic: false) > 0));

        bool MayAllow(PolicyDocument? policy) => policy is not null && policy.Statements.Any(statement =>
            statement.Effect == PolicyEffect.Allow
            && statement.Actions.Contains(action)
            && statement.Principals?.Match(request.Identity, request.Owner) != PrincipalReach.None
            && statement.Resources is { } set && (set.IsNegated || set.Resources.Any(resource => MayBeginWith(resource, start))));
    }

    /// <summary>Whether a caller may reach a bucket through a statement that does not name it, and so loses access if it closes.</summary>
    /// <param name="request">An S3 request whose key stands for all objects of the bucket. It has the bucket's settings.</param>
    public static bool DependsOnOpenBucket(AccessRequest request)
    {
        BucketAccess closed = (request.BucketAccess ?? new BucketAccess(Account.Store)) with { IsClosed = true };
        if (!PolicyActions.TryFind(request.Action, out int action)
            || AccessRules.Decide(request with { BucketAccess = closed })
                is { Verdict: AccessVerdict.Allowed } or { Reason: AccessReason.StatementDenies, Statement.Conditions: [] })
        {
            return false;
        }

        string resource = $"{request.Bucket}/{request.Key}".TrimEnd('/');
        return (request.Policies?.Identity ?? []).Append(request.Policies?.Session)
            .SelectMany(policy => policy?.Statements ?? [])
            .Any(statement => statement is { Effect: PolicyEffect.Allow, Resources: { } set }
                && statement.Actions.Contains(action)
                && set.Includes(resource, request, isDeny: false)
                && !set.Naming(request.Bucket).Includes(resource, request, isDeny: false));
    }

    private static bool MayBeginWith(PolicyText resource, string start)
    {
        string literal = resource.Parts is [{ Kind: PatternPartKind.Literal, Text: { } text }, ..] ? text : "";
        return literal.StartsWith(start, StringComparison.Ordinal)
            || (!resource.IsFixed && start.StartsWith(literal, StringComparison.Ordinal));
    }
}
