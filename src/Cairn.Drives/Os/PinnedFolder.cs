using System.Text.RegularExpressions;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>A folder that is held by an open handle instead of by its path.</summary>
/// <remarks>
/// Purpose: a path can lead to another folder at any moment, after an unmount, a rename or a swap. A drive's writes
/// must go to that drive or fail. So all its paths go through an open directory, by way of /proc/self/fd.
/// </remarks>
internal sealed partial class PinnedFolder : IDisposable
{
    private readonly SafeFileHandle _handle;

    /// <exception cref="DriveIoException">There is no such folder, or it cannot be opened.</exception>
    public PinnedFolder(string path, bool followsLink = true)
    {
        _handle = LinuxCalls.OpenDirectory(path, followsLink);
        Path = string.Create(
            System.Globalization.CultureInfo.InvariantCulture, $"/proc/self/fd/{(int)_handle.DangerousGetHandle()}");
    }

    /// <summary>A path that leads to the folder until this instance is disposed.</summary>
    public string Path { get; }

    /// <summary>
    /// Replaces pinned paths in a system message with the folder's real path, so that a user understands it.
    /// </summary>
    public static string Unpin(string message, string path) => Pinned().Replace(message, _ => path);

    public void Dispose() => _handle.Dispose();

    [GeneratedRegex("/proc/self/fd/[0-9]+")]
    private static partial Regex Pinned();
}
