using System.Runtime.InteropServices;

namespace Cairn.Drives.Os;

/// <summary>Finds out whether a file system accepts changes, without writing to it.</summary>
/// <remarks>
/// Purpose: a frozen or read-only file system serves reads and reports its free space, so an idle store would not notice it.
/// Linux takes write access to the mount before it looks up the name that unlink(2) is given. Removing a name that does not
/// exist therefore blocks while the file system is frozen, and fails with EROFS while it is read-only.
/// </remarks>
internal static partial class WriteProbe
{
    /// <summary>No drive has a file of this name.</summary>
    public const string FileName = "write-probe";

    private const int NoSuchFile = 2;

    /// <exception cref="DriveIoException">The file system refuses changes.</exception>
    public static void Run(string folder)
    {
        if (Unlink(Path.Combine(folder, FileName)) == 0)
        {
            return;
        }

        int error = Marshal.GetLastPInvokeError();
        if (error != NoSuchFile)
        {
            throw OsFault.FromErrno(error, "A test of write access");
        }
    }

    [LibraryImport("libc", EntryPoint = "unlink", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Unlink(string path);
}
