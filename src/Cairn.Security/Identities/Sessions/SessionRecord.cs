using Cairn.Security.Identities.Records;
using Cairn.Security.Policies;

namespace Cairn.Security.Identities.Sessions;

/// <summary>What is sealed in a session token.</summary>
/// <remarks>Invariant: names either the parent's access key or a user of a provider.</remarks>
internal sealed record SessionRecord
{
    /// <summary>What the session was named.</summary>
    public string Name { get; init; } = "";

    public DateTimeOffset Started { get; init; }

    /// <summary>The era of the store's clock to which the start belongs.</summary>
    public int Era { get; init; }

    public DateTimeOffset Expires { get; init; }

    /// <summary>The last revocation that its maker knew: only later ones end it.</summary>
    public long Revocation { get; init; }

    /// <summary>What the session depends on. It is null if an earlier release issued the token.</summary>
    public IReadOnlyList<CredentialSource>? Sources { get; init; }

    /// <summary>JSON of what the session may do at most; null: no limit.</summary>
    public string? Policy { get; init; }

    /// <summary>The store wrote the policy, which both grants and limits permissions. Older releases only apply the limit.</summary>
    public bool IsVended { get; init; }

    /// <summary>The policy of the session that requested vended credentials, or null.</summary>
    public string? OriginPolicy { get; init; }

    /// <summary>What the user of vended credentials must remain allowed to do. It is null for an API key.</summary>
    public TableGrant? Grant { get; init; }

    /// <summary>Its token is the cookie of a browser, and signs nothing.</summary>
    public bool IsOfConsole { get; init; }

    /// <summary>The access key that asked for it; null for a user of a provider.</summary>
    public string? Parent { get; init; }

    /// <summary>Follows from the parent's secret key, so that the session ends when that is changed.</summary>
    public byte[]? ParentProof { get; init; }

    /// <summary>The role whose permissions replace those of the parent or the user, or null.</summary>
    public AssumedRole? Role { get; init; }

    /// <summary>Null where there is a parent.</summary>
    public FederatedUser? User { get; init; }
}
