using Cairn.Security.Policies.Actions;
using Cairn.Security.Policies.Conditions;

namespace Cairn.Security.Policies.Documents;

/// <summary>One statement of a policy, ready to be compared with requests.</summary>
public sealed class PolicyStatement
{
    internal PolicyStatement(int number, string sid, PolicyEffect effect, IReadOnlyList<int> actions)
    {
        Number = number;
        Sid = sid;
        Effect = effect;
        Actions = actions;
    }

    /// <summary>Its place in the policy, from 1.</summary>
    public int Number { get; }

    /// <summary>What its author named it; empty when it has no name.</summary>
    public string Sid { get; }

    public PolicyEffect Effect { get; }

    /// <summary>Null in policies of identities.</summary>
    internal PrincipalSet? Principals { get; init; }

    /// <summary>The numbers of all actions that it is about.</summary>
    internal IReadOnlyList<int> Actions { get; }

    /// <summary>Null when no action is about buckets.</summary>
    internal ResourceSet? Resources { get; init; }

    /// <summary>The resources for s3tables actions. It is null if the statement has neither Resource nor NotResource.</summary>
    internal ResourceSet? Tables { get; init; }

    /// <summary>The resources for sts:AssumeRole. It is null if the statement names no role.</summary>
    internal ResourceSet? Roles { get; init; }

    /// <summary>It has sts:AssumeRole regardless of <see cref="Roles"/>, and so covers sessions without a role.</summary>
    internal bool NamesAssumeRole { get; init; }

    internal PolicyKind Kind { get; init; }

    internal Condition[] Conditions { get; init; } = [];

    /// <summary>Whether it is about a request whose action it has.</summary>
    /// <param name="request">The request.</param>
    /// <param name="action">The number of its action.</param>
    /// <param name="resource">Its bucket and key, as <see cref="ResourceSet.Includes"/> takes them.</param>
    /// <param name="reach">How closely it must name who asks.</param>
    internal bool Fits(in AccessRequest request, int action, ReadOnlySpan<char> resource, PrincipalReach reach)
    {
        bool isDeny = Effect == PolicyEffect.Deny;
        if ((Principals is not null && Principals.Match(request.Identity, request.Owner) < reach)
            || (PolicyActions.HasResource(action) && Resources?.Includes(resource, request, isDeny) != true))
        {
            return false;
        }

        if (PolicyActions.IsPerTable(action) && !TableResources.Include(this, request))
        {
            return false;
        }

        if (action == PolicyActions.AssumeRole && !RoleResources.Include(this, request))
        {
            return false;
        }

        if (!isDeny && request.BucketAccess is { IsClosed: true } && MustNameBucket(request.Identity)
            && Resources?.Naming(request.Bucket).Includes(resource, request, isDeny) != true)
        {
            return false;
        }

        // An admin action on tables is granted for all of them, so a Resource that leaves any out grants nothing.
        if (!isDeny && PolicyActions.IsOfAllTables(action) && Resources is { } resources
            && (resources.IsNegated || !resources.Includes(request.AllTables, request, isDeny)))
        {
            return false;
        }

        for (int index = 0; index < Conditions.Length; index++)
        {
            if (!Conditions[index].IsMet(request, isDeny))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>A user's session policy only limits the user's other policies. For a key of root, it is the only policy.</summary>
    private bool MustNameBucket(Identity caller) =>
        caller.Account.IsStore && (Kind == PolicyKind.Identity || (Kind == PolicyKind.Session && caller.Kind == IdentityKind.Root));
}
