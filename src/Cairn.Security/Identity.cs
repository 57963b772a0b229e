namespace Cairn.Security;

/// <summary>Who asks.</summary>
/// <param name="Kind">What rights follow from.</param>
/// <param name="Name">
/// The user; for root the access key that signed; empty for nobody. Only roles and users of providers have a slash.
/// </param>
public sealed record Identity(IdentityKind Kind, string Name)
{
    /// <summary>A request without credentials.</summary>
    public static Identity Anonymous { get; } = new(IdentityKind.Anonymous, "");

    public Account Account { get; init; } = Account.Store;

    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <summary>Null for a long-lived key.</summary>
    public SessionOrigin? Session { get; init; }

    /// <summary>
    /// What an identity provider or directory said of the user, by condition key: <c>jwt:sub</c>, <c>ldap:user</c>.
    /// </summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Claims { get; init; }

    /// <summary>The role whose permissions this session has, or null.</summary>
    public string? Role { get; init; }

    /// <summary>The user who assumed the role, or null.</summary>
    public Identity? AssumedBy { get; init; }

    /// <summary>A role has the same name, so the ARNs of that role do not name this identity.</summary>
    /// <remarks>This happens with root's keys, and if two sites create the user and the role.</remarks>
    internal bool SharesNameWithRole { get; init; }

    /// <summary>This is a role or a user of a provider, so the store has no user of that name.</summary>
    public bool IsFederated => Name.Contains('/', StringComparison.Ordinal);

    /// <summary>How AWS names who signs: as in policies, but sessions by their own names.</summary>
    public string CallerArn => Session is null ? Arn : $"arn:aws:sts::{Account.Id}:{SessionResource}";

    /// <summary>The end of the session's ARN. Only for sessions.</summary>
    internal string SessionResource =>
        IsFederated && Role is null ? $"federated-user/{Name}" : $"assumed-role/{Role ?? Name}/{Session!.Name}";

    /// <summary>The name of the identity in policies; empty for nobody.</summary>
    public string Arn => Kind switch
    {
        IdentityKind.Root => $"arn:aws:iam::{Account.Id}:root",
        IdentityKind.User when Role is not null => new RoleArn(Account, Role).ToString(),
        IdentityKind.User => $"arn:aws:iam::{Account.Id}:user/{Name}",
        _ => "",
    };

    /// <summary>Whether the user's token came from this provider, which is given by its name or its issuer.</summary>
    internal bool IsFromProvider(string provider)
    {
        if (Role is not null || Claims?.GetValueOrDefault("jwt:iss") is not [var issuer])
        {
            return false;
        }

        // AWS names a provider by its issuer without the scheme.
        return provider == Name.Split('/')[0] || provider == issuer || provider == issuer.Split("://", 2)[^1];
    }
}
