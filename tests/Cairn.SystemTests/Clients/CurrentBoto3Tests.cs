using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>The generation that computes a CRC for every upload.</summary>
[Trait("suite", "interop")]
public sealed class CurrentBoto3Tests(ClientNode node) : Boto3Session(node, InstalledPrograms.Current("python3"));
