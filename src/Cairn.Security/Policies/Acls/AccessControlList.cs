using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Policies.Acls;

/// <summary>The access control list of a bucket or an object.</summary>
/// <param name="Owner">The canonical id of the account that owns it.</param>
/// <param name="Grants">What accounts and groups may do.</param>
public sealed record AccessControlList(string Owner, IReadOnlyList<AclGrant> Grants)
{
    /// <summary>Whether it opens something to the public, in the sense of Block Public Access.</summary>
    public bool IsPublic => Grants.Any(grant => grant.IsPublic);

    /// <summary>How closely the grants of a permission name an identity.</summary>
    /// <param name="identity">Who asks.</param>
    /// <param name="permission">What is asked for.</param>
    /// <param name="ignoresPublic">Grants to groups do not count.</param>
    internal PrincipalReach Match(Identity identity, AclPermission permission, bool ignoresPublic)
    {
        PrincipalReach reach = PrincipalReach.None;
        foreach (AclGrant grant in Grants)
        {
            if (!grant.Permission.HasFlag(permission) || (ignoresPublic && grant.IsPublic))
            {
                continue;
            }

            if (grant.Grantee == AclGrant.AllUsers)
            {
                return PrincipalReach.Caller;
            }

            if (identity.Kind != IdentityKind.Anonymous
                && (grant.Grantee == AclGrant.AuthenticatedUsers || grant.Grantee == identity.Account.CanonicalId))
            {
                reach = PrincipalReach.Account;
            }
        }

        return reach;
    }
}
