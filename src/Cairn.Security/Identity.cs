namespace Cairn.Security;

/// <summary>Who asks.</summary>
/// <param name="Kind">What rights follow from.</param>
/// <param name="Name">
/// The user; for root the access key that signed; empty for nobody. Only the name of somebody whom a provider vouches for has a slash.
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

    /// <summary>A provider vouches for the user: the store has none of that name.</summary>
    public bool IsFederated => Name.Contains('/', StringComparison.Ordinal);

    /// <summary>How AWS names who signs: as in policies, but sessions by their own names.</summary>
    public string CallerArn => Session is null ? Arn : $"arn:aws:sts::{Account.Id}:{SessionResource}";

    /// <summary>The end of the session's ARN. Only for sessions.</summary>
    internal string SessionResource =>
        IsFederated ? $"federated-user/{Name}" : $"assumed-role/{Name}/{Session!.Name}";

    /// <summary>The name of the identity in policies; empty for nobody.</summary>
    public string Arn => Kind switch
    {
        IdentityKind.Root => $"arn:aws:iam::{Account.Id}:root",
        IdentityKind.User => $"arn:aws:iam::{Account.Id}:user/{Name}",
        _ => "",
    };
}
