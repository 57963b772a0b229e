using System.Text.Json;
using Cairn.Security.Eras;

namespace Cairn.Security.Identities.Records;

/// <summary>Records what a credential came from. It contains no secret.</summary>
/// <param name="Sources">The sources of the whole chain, including those of the credential's ancestors.</param>
public sealed record CredentialOrigin(IReadOnlyList<CredentialSource> Sources)
{
    /// <summary>The number of this site's last revocation. It is null in stored keys, which sites share.</summary>
    public long? Revocation { get; init; }

    /// <summary>The earliest expiry of the sessions in the chain, or null.</summary>
    public DateTimeOffset? Expires { get; init; }

    /// <summary>When a token of the tables was issued. It is null for other credentials.</summary>
    public IssueStamp? Issued { get; init; }

    /// <summary>The JSON of the policies of the sessions in the chain, or null.</summary>
    public IReadOnlyList<string>? Policies { get; init; }

    /// <summary>Reads the result of <see cref="ToText"/>, which clients must not be able to change.</summary>
    public static CredentialOrigin Parse(string text) =>
        JsonSerializer.Deserialize(text, IdentityStateJson.Default.CredentialOrigin)!;

    public string ToText() => JsonSerializer.Serialize(this, IdentityStateJson.Default.CredentialOrigin);
}
