using Cairn.Security.Ldap;

namespace Cairn.Admin.Sts.OpenId;

/// <summary>What a user says of an identity provider, as text.</summary>
/// <param name="Ending">
/// Of the variables: as in MinIO, those without an ending are about the first provider, and those with one, such as _KEYCLOAK, about one
/// that is named so.
/// </param>
public sealed record OpenIdSettings(string Ending)
{
    private const string FirstName = "openid";

    /// <summary>What can be set, by the end of its name.</summary>
    public const string Configuration = "CONFIG_URL";

    public const string Clients = "CLIENT_ID";
    public const string ClientSecret = "CLIENT_SECRET";
    public const string Scopes = "SCOPES";
    public const string DisplayName = "DISPLAY_NAME";
    public const string PolicyClaim = "CLAIM_NAME";
    public const string GroupsClaim = "GROUPS_CLAIM";
    public const string RolePolicy = "ROLE_POLICY";
    public const string TokenPath = "TOKEN_PATH";
    public const string Enable = "ENABLE";

    /// <summary>The values that are set, by the names above.</summary>
    public required IReadOnlyDictionary<string, string> Values { get; init; }

    /// <summary>Checks them.</summary>
    /// <param name="refuse">Takes the name of a setting, and what is wrong with it.</param>
    /// <returns>Null when there is no such provider, or something is wrong.</returns>
    public OpenIdOptions? Read(Action<string, string> refuse)
    {
        ArgumentNullException.ThrowIfNull(refuse);
        string wish = Values.GetValueOrDefault(Enable, "on").ToLowerInvariant();
        // Settings for the sign-in page alone ask for no provider.
        if (wish is "off" or "false" || Values.Keys.All(name => name is ClientSecret or Scopes or DisplayName))
        {
            return null;
        }

        if (wish is not ("on" or "true"))
        {
            refuse(Enable, $"'{wish}' is not a valid value");
        }

        if (!Values.TryGetValue(Configuration, out string? address))
        {
            refuse(Configuration, "is missing, but other settings of the provider are set");
            return null;
        }

        if (!Uri.TryCreate(address, UriKind.Absolute, out Uri? uri) || uri.Scheme is not ("https" or "http") || uri.UserInfo.Length > 0)
        {
            refuse(Configuration, uri?.UserInfo.Length > 0
                ? "the URL must not contain a password, because the URL appears in responses"
                : $"'{AddressText.HideQueries(address)}' is not a valid URL");
            return null;
        }

        string name = Ending.Length == 0 ? FirstName : Ending[1..].ToLowerInvariant();
        if (name == LdapSignIn.Provider || (name == FirstName && Ending.Length > 0))
        {
            refuse(Configuration, $"the name {name} is reserved; use a different suffix for this provider's variables");
        }

        if (Values.ContainsKey(TokenPath) && uri.Scheme != Uri.UriSchemeHttps)
        {
            refuse(TokenPath, "the token would be sent unencrypted; use an https:// discovery URL");
        }

        string[] clients = Split(Clients);
        if (clients.Length == 0)
        {
            refuse(Clients, "is missing; without it, tokens for other applications would be accepted");
        }

        return new OpenIdOptions(name, uri, clients)
        {
            PolicyClaim = Values.GetValueOrDefault(PolicyClaim, OpenIdOptions.DefaultPolicyClaim),
            GroupsClaim = Values.GetValueOrDefault(GroupsClaim),
            RolePolicies = Split(RolePolicy),
            ClientSecret = Values.GetValueOrDefault(ClientSecret),
            Scopes = Split(Scopes),
            TokenPath = Values.GetValueOrDefault(TokenPath),
            DisplayName = Values.GetValueOrDefault(DisplayName),
        };
    }

    private string[] Split(string name) =>
        Values.GetValueOrDefault(name, "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
