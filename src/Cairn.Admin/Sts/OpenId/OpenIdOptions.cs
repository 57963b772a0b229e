namespace Cairn.Admin.Sts.OpenId;

/// <summary>An identity provider whose users may have temporary keys. Immutable; validated by whoever reads the configuration.</summary>
/// <param name="Name">Begins the names of its users; without a slash.</param>
/// <param name="Configuration">Where its discovery document is.</param>
/// <param name="Audiences">The clients for which its tokens may be; at least one.</param>
public sealed record OpenIdOptions(string Name, Uri Configuration, IReadOnlyList<string> Audiences)
{
    public const string DefaultPolicyClaim = "policy";

    /// <summary>The claim that names policies of the store.</summary>
    public string PolicyClaim { get; init; } = DefaultPolicyClaim;

    /// <summary>The claim that names groups of the store, whose policies then count; null: none does.</summary>
    public string? GroupsClaim { get; init; }

    /// <summary>Policies that all its users have, whatever their tokens say; empty: the claims decide.</summary>
    public IReadOnlyList<string> RolePolicies { get; init; } = [];

    /// <summary>The secret of the first client, with which the console signs people in; null for a public client.</summary>
    public string? ClientSecret { get; init; }

    /// <summary>What the console asks for beside "openid".</summary>
    public IReadOnlyList<string> Scopes { get; init; } = [];

    /// <summary>What the console's button calls the provider.</summary>
    public string? DisplayName { get; init; }

    /// <summary>The file with the bearer token for the discovery document and the keys, or null.</summary>
    public string? TokenPath { get; init; }

    /// <summary>Without the secret.</summary>
    public override string ToString() => $"identity provider {Name}";
}
