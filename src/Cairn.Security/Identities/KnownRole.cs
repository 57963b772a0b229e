using Cairn.Security.Identities.Records;
using Cairn.Security.Policies.Documents;

namespace Cairn.Security.Identities;

/// <summary>A role whose policies have been parsed.</summary>
/// <param name="Record">The role as it is stored.</param>
/// <param name="Identity">The identity that its sessions have in common.</param>
/// <param name="Trust">Null if this release cannot read the trust policy. The role then trusts nobody.</param>
/// <param name="Policies">The attached policies and the inline policy.</param>
public sealed record KnownRole(
    RoleRecord Record, Identity Identity, PolicyDocument? Trust, IReadOnlyList<PolicyDocument> Policies);
