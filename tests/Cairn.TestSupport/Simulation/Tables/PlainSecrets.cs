using Cairn.Tables.Topics;

namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>Binds settings to a key and an owner without encrypting them.</summary>
internal sealed class PlainSecrets(string key = "key") : ISourceSecrets
{
    public ValueTask<string?> SealAsync(string owner, string secret, CancellationToken cancellationToken) =>
        new($"{key} {owner}\n{secret}");

    public ValueTask<string?> UnsealAsync(string owner, string box, CancellationToken cancellationToken) =>
        new(box.Split('\n') is [var seal, var secret] && seal == $"{key} {owner}" ? secret : null);
}
