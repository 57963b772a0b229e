using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>The generation that sends Content-MD5 and the hash of the whole payload.</summary>
[Trait("suite", "interop")]
public sealed class OlderBoto3Tests(ClientNode node) : Boto3Session(node, InstalledPrograms.Older("python3"));
