using Cairn.Admin.Sts.OpenId;
using Cairn.Security.Identities;
using Cairn.Security.Ldap;

namespace Cairn.Admin.Sts;

/// <summary>What the operations of the token service work on.</summary>
/// <param name="Identities">Users, and who issues keys.</param>
/// <param name="OpenId">Who vouches for users besides.</param>
/// <param name="Ldap">The directory that does so; null: there is none.</param>
public sealed record StsServices(IdentityStore Identities, OpenIdProviders OpenId, LdapSignIn? Ldap);
