using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

/// <summary>Sessions with other stores, and with the tools that deploy and monitor Cairn.</summary>
[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class PeerTests
{
    [Theory]
    [InlineData("ansible_bucket.py")]
    [InlineData("aws_labels.py")]
    [InlineData("garage.py")]
    [InlineData("habits.py")]
    [InlineData("helm.py")]
    [InlineData("helm_pods.py")]
    [InlineData("metrics.py")]
    [InlineData("objects.py")]
    [InlineData("opentofu.py")]
    [InlineData("proxy.py")]
    [InlineData("transfers.py")]
    [InlineData("vended.py")]
    public Task A_session_with_a_peer_succeeds(string script) => PeerScript.ExpectOkAsync(script);
}
