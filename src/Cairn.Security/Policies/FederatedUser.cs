using Cairn.Security.Policies.Conditions;

namespace Cairn.Security.Policies;

/// <summary>Somebody for whom an identity provider or a directory vouches. The store itself has no such user.</summary>
/// <param name="Provider">The configured name of whoever vouches, such as "keycloak" or "ldap"; without a slash.</param>
/// <param name="Name">What it calls the user; it means the same person for ever.</param>
public sealed record FederatedUser(string Provider, string Name)
{
    /// <summary>All condition keys that <see cref="Claims"/> can have.</summary>
    public static IReadOnlyList<string> ClaimKeys => ConditionKeys.ClaimNames;

    /// <summary>Names of policies of this store; those that do not exist are left out.</summary>
    public IReadOnlyList<string> Policies { get; init; } = [];

    /// <summary>
    /// Names of groups. Conditions can ask for all of them; the policies of those that exist in this store count for the user.
    /// </summary>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>What conditions of policies may ask, by condition key: <c>jwt:sub</c>, <c>ldap:username</c>.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Claims { get; init; } =
        new Dictionary<string, IReadOnlyList<string>>();
}
