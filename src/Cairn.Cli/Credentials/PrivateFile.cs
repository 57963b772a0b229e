using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Cairn.Cli.Credentials;

/// <summary>Creates files that hold secrets.</summary>
/// <remarks>
/// Invariants: a file has its permissions from the moment of its creation, so nobody can open it earlier.
/// </remarks>
public static class PrivateFile
{
    /// <summary>
    /// Opens a file for writing. If the call creates the file, only the current user has access to it.
    /// </summary>
    public static FileStream Open(string path, FileMode mode)
    {
        if (!OperatingSystem.IsWindows())
        {
            return new FileStream(path, new FileStreamOptions
            {
                Mode = mode,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
        }

        using var user = WindowsIdentity.GetCurrent();
        FileSecurity security = new();
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        security.AddAccessRule(
            new FileSystemAccessRule(user.User!, FileSystemRights.FullControl, AccessControlType.Allow));
        return Open(path, mode, security);
    }

    /// <summary>Whether only the owner of an existing file can access it.</summary>
    [UnsupportedOSPlatform("windows")]
    public static bool IsPrivate(string path) => IsPrivate(File.GetUnixFileMode(path));

    /// <summary>Whether a file is private, or is on a file system where no file can be, such as exFAT.</summary>
    /// <remarks>The type of a file system does not reveal that, so this creates a private file next to it.</remarks>
    [UnsupportedOSPlatform("windows")]
    public static bool IsAsPrivateAsPossible(string path) => IsAsPrivateAsPossible(path, File.GetUnixFileMode);

    internal static bool IsAsPrivateAsPossible(string path, Func<string, UnixFileMode> readMode)
    {
        if (IsPrivate(readMode(path)))
        {
            return true;
        }

        string probe = $"{File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path}.{Guid.NewGuid():N}";
        try
        {
            Open(probe, FileMode.CreateNew).Dispose();
            bool hasModes = IsPrivate(readMode(probe));
            File.Delete(probe);
            return !hasModes;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Without proof, the file's mode counts.
            return false;
        }
    }

    /// <summary>
    /// Opens a file for writing, without a buffer. If the call creates the file, it gets the given ACL.
    /// </summary>
    [SupportedOSPlatform("windows")]
    internal static FileStream Open(string path, FileMode mode, FileSecurity security) => new FileInfo(path).Create(
        mode,
        FileSystemRights.Write | FileSystemRights.ReadAttributes | FileSystemRights.Synchronize,
        FileShare.Read,
        bufferSize: 1,
        FileOptions.None,
        security);

    private static bool IsPrivate(UnixFileMode mode) =>
        (mode & ~(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)) == 0;
}
