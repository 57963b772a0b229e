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
}
