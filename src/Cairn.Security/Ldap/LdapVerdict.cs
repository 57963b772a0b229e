using Cairn.Security.Policies;

namespace Cairn.Security.Ldap;

/// <summary>What became of somebody's wish to sign in.</summary>
/// <param name="Outcome">Of it.</param>
/// <param name="User">Null unless SignedIn.</param>
/// <param name="Message">For whoever asked; nothing about the directory that he need not know.</param>
public sealed record LdapVerdict(LdapOutcome Outcome, FederatedUser? User, string Message);
