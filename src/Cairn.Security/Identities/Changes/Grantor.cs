using Cairn.Security.Policies;

namespace Cairn.Security.Identities.Changes;

/// <summary>The author of a change that grants permissions.</summary>
/// <param name="Identity">The author.</param>
/// <param name="Policies">The author's own policies.</param>
/// <param name="ClosedBucket">The bucket to which these policies apply only if they name it, or null.</param>
internal sealed record Grantor(Identity Identity, CallerPolicies? Policies, string? ClosedBucket);
