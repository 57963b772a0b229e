using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>The generation that signs the whole payload and sends Content-MD5.</summary>
[Trait("suite", "interop")]
public sealed class OlderAwsCliTests(ClientNode node) : AwsCliSession(node, InstalledPrograms.Older("aws"));
