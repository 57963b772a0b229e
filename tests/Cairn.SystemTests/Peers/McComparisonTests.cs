namespace Cairn.SystemTests.Peers;

/// <summary>Compares Cairn's mc on a Cairn node with MinIO's mc on a real MinIO.</summary>
[Trait("suite", "interop")]
public sealed class McComparisonTests
{
    [Fact]
    public Task Exit_codes_output_and_effects_are_the_same() => PeerScript.ExpectOkAsync("mc_comparison.py");
}
