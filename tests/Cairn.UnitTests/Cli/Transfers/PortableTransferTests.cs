using Cairn.Cli.Transfers.Local.Portable;
using Cairn.Primitives.Files;

namespace Cairn.UnitTests.Cli.Transfers;

/// <summary>The transfers with the code that macOS runs. Windows shares all of it but the status of files.</summary>
public sealed class PortableTransferTests()
    : TreeTransferTests(new PortableFiles(new UnixStatus(), FileNameRules.MacOS));
