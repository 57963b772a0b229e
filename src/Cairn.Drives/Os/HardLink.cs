using System.Runtime.InteropServices;

namespace Cairn.Drives.Os;

/// <summary>Gives a file a second name.</summary>
internal static partial class HardLink
{
    /// <summary>Links the file, or copies it durably if the file system has no links. The caller syncs the folder.</summary>
    /// <exception cref="DriveIoException">The device failed, or is full.</exception>
    public static void CreateOrCopy(string existing, string created) => OsFault.Guard(() =>
    {
        File.Delete(created);
        if (Link(existing, created) != 0)
        {
            File.Copy(existing, created);
            using FileStream copy = new(created, FileMode.Open, FileAccess.Write);
            copy.Flush(flushToDisk: true);
        }
    });

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string existing, string created);
}
