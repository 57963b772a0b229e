namespace Cairn.Security.Identities.Sessions;

/// <summary>Temporary keys that were just issued.</summary>
/// <param name="Credential">With its session token.</param>
/// <param name="Expires">From then on they do not count.</param>
/// <param name="Identity">Who signs with them.</param>
public sealed record SessionKeys(Credential Credential, DateTimeOffset Expires, Identity Identity)
{
    /// <summary>Without the secret.</summary>
    public override string ToString() => $"{Credential} until {Expires:u}";
}
