using System.Runtime.InteropServices;

namespace Cairn.Drives.Os;

/// <summary>Copies of files that exist only in the memory of this process.</summary>
/// <remarks>See: memfd_create(2).</remarks>
public static partial class MemoryFile
{
    private const uint CloseOnExec = 1;

    /// <summary>Copies a small file, and returns a path that leads to the copy until the process ends.</summary>
    /// <exception cref="IOException">The file cannot be copied.</exception>
    public static string Copy(string path)
    {
        int descriptor = Create("copy", CloseOnExec);
        if (descriptor < 0)
        {
            throw OsFault.FromErrno(Marshal.GetLastPInvokeError(), "Copying " + path);
        }

        string copy = $"/proc/self/fd/{descriptor}";
        File.WriteAllBytes(copy, File.ReadAllBytes(path));
        return copy;
    }

    [LibraryImport("libc", EntryPoint = "memfd_create", SetLastError = true)]
    private static partial int Create([MarshalAs(UnmanagedType.LPUTF8Str)] string name, uint flags);
}
