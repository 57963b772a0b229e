using Cairn.Cli.Transfers.Local;

namespace Cairn.UnitTests.Cli.Transfers;

public sealed class LinuxTransferTests() : TreeTransferTests(LocalFiles.Current);
