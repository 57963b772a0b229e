using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>
/// Reads a file until the buffer is full, because one system call may return less than was requested.
/// </summary>
internal static class FileReading
{
    /// <returns>The number of bytes read, which is less than requested only at the end of the file.</returns>
    /// <exception cref="IOException">The device failed.</exception>
    /// <exception cref="ObjectDisposedException">The file is closed.</exception>
    public static int Fill(SafeFileHandle file, long offset, Span<byte> destination)
    {
        int filled = 0;
        int read;
        while (filled < destination.Length
            && (read = RandomAccess.Read(file, destination[filled..], offset + filled)) != 0)
        {
            filled += read;
        }

        return filled;
    }
}
