using Cairn.Security.Identities;
using Cairn.Tables.Topics;

namespace Cairn.Server.Composition;

/// <summary>Encrypts the settings of sources with the store key, which outlasts a new password and a restore.</summary>
internal sealed class StoreSourceSecrets(IdentityStore identities) : ISourceSecrets
{
    private const string Kind = "kafka source";

    public ValueTask<string?> SealAsync(string owner, string secret, CancellationToken cancellationToken) =>
        identities.SealAsync(Kind, owner, secret, cancellationToken);

    public ValueTask<string?> UnsealAsync(string owner, string box, CancellationToken cancellationToken) =>
        identities.UnsealAsync(Kind, owner, box, cancellationToken);
}
