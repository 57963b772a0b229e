using Cairn.Cli.Transfers.Local.Linux;
using Cairn.Cli.Transfers.Local.Portable;
using Cairn.Primitives.Files;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Cli.Transfers.Local;

/// <summary>The file operations of a transfer that differ between operating systems.</summary>
/// <remarks>Failure: an IOException or an UnauthorizedAccessException.</remarks>
internal abstract class LocalFiles(FileNameRules names)
{
    public static LocalFiles Current { get; } = OperatingSystem.IsLinux()
        ? new LinuxFiles()
        : new PortableFiles(
            OperatingSystem.IsWindows() ? new WindowsStatus() : new UnixStatus(), FileNameRules.Current);

    public FileNameRules Names => names;

    /// <summary>Whether a write is refused if its name leads to an entry that is listed under another name.</summary>
    public virtual bool ChecksSpelling => false;

    /// <summary>Joins two paths with a slash. Windows accepts it too, and messages would escape a backslash.</summary>
    public static string Join(string folder, string name) =>
        Path.Join(folder, name).Replace(Path.DirectorySeparatorChar, '/');

    public static IOException FolderNeeded(string name) =>
        new($"a folder named {name} is needed, but a file or a symbolic link has that name");

    public static IOException FolderRemoved() => new("the folder was removed in the meantime");

    /// <returns>Null if the path does not exist.</returns>
    public abstract FileStatus? Find(string path, bool followsLink);

    public abstract FileStatus Stat(SafeFileHandle file);

    /// <summary>Opens a file for reading, and follows links.</summary>
    public abstract SafeFileHandle OpenFile(string path);

    /// <summary>Opens a folder by its full path, and follows links.</summary>
    public abstract IOpenFolder OpenFolder(string path);

    /// <summary>Throws if <see cref="ChecksSpelling"/> would refuse a write to this existing entry.</summary>
    public virtual void RequireSpelling(string folder, string name)
    {
    }

    /// <summary>Starts writing a file to its device without waiting, if the system can do that.</summary>
    public virtual void StartWriteback(SafeFileHandle file)
    {
    }

    /// <summary>Does what a complete file needs so that <see cref="IOpenFolder.SyncGroup"/> makes it durable.</summary>
    public virtual void PrepareGroupSync(SafeFileHandle file)
    {
    }
}
