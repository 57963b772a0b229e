using System.Runtime.Versioning;
using Cairn.Primitives.Files;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local.Linux;

/// <summary>Local files on Linux, where folders are used through their descriptors.</summary>
[SupportedOSPlatform("linux")]
internal sealed class LinuxFiles() : LocalFiles(FileNameRules.Linux)
{
    public override FileStatus? Find(string path, bool followsLink) =>
        FileCalls.Find(FileCalls.WorkingFolder, path, followsLink);

    public override FileStatus Stat(SafeFileHandle file) => FileCalls.Stat(file);

    public override SafeFileHandle OpenFile(string path) => FileCalls.Open(path);

    public override IOpenFolder OpenFolder(string path) => new LinuxFolder(FileCalls.Open(path));

    public override void StartWriteback(SafeFileHandle file) => FileCalls.StartWriteback(file);
}
