using Cairn.Primitives;
using Cairn.Security.Keys;
using Cairn.Tables.Topics;
using Cairn.TablesApi.Configuration;

namespace Cairn.Server.Composition;

/// <summary>Encrypts the settings of sources in cairn tables, with a key derived from the node's secret.</summary>
internal sealed class DerivedSourceSecrets(ServiceModel model, IEntropy entropy) : ISourceSecrets
{
    private const string Kind = "kafka source";

    /// <summary>Deriving the key is slow, and a node without sources never needs it.</summary>
    private readonly Lazy<SecretKey> _key = new(() => new SecretKey(model.DeriveSourceKey()));

    public ValueTask<string?> SealAsync(string owner, string secret, CancellationToken cancellationToken) =>
        new(_key.Value.SealText(Kind, owner, secret, entropy));

    public ValueTask<string?> UnsealAsync(string owner, string box, CancellationToken cancellationToken) =>
        new(_key.Value.TryOpenText(Kind, owner, box));
}
