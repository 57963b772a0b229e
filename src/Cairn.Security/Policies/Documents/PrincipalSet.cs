namespace Cairn.Security.Policies.Documents;

/// <summary>A Principal or NotPrincipal element.</summary>
internal sealed record PrincipalSet(Principal[] Principals, bool IsNegated)
{
    public PrincipalReach Match(Identity identity, Account owner)
    {
        PrincipalReach reach = PrincipalReach.None;
        foreach (Principal principal in Principals)
        {
            PrincipalReach found = principal.Match(identity, owner);
            reach = found > reach ? found : reach;
        }

        return !IsNegated ? reach : reach == PrincipalReach.None ? PrincipalReach.Caller : PrincipalReach.None;
    }
}
