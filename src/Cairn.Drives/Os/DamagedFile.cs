using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>Reads files that may have bad sectors. The caller verifies the bytes with their checksums.</summary>
/// <remarks>Failure: the methods throw DriveIoException if the file cannot be opened.</remarks>
internal static class DamagedFile
{
    private const int PageBytes = 4 << 10;

    // Zeros would look like a part of a log that was never written.
    private const byte Filler = 0xff;

    /// <returns>The bytes of the range that lie within the file.</returns>
    public static byte[] Read(string path, long offset = 0, long count = int.MaxValue) => OsFault.Guard(() =>
    {
        using SafeFileHandle file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        byte[] bytes = new byte[Math.Clamp(RandomAccess.GetLength(file) - offset, 0, Math.Min(count, Array.MaxLength))];
        Fill(file, offset, bytes);
        return bytes;
    });

    /// <inheritdoc cref="FileReading.Fill"/>
    public static int Fill(SafeFileHandle file, long offset, Span<byte> destination)
    {
        try
        {
            return FileReading.Fill(file, offset, destination);
        }
        catch (IOException e) when (OsFault.ToDriveException(e).Fault == DriveFault.Io)
        {
            int inFirstPage = PageBytes - (int)(offset % PageBytes);
            if (destination.Length <= inFirstPage)
            {
                destination.Fill(Filler);
                return destination.Length;
            }

            int filled = Fill(file, offset, destination[..inFirstPage]);
            for (int start = inFirstPage; start < destination.Length; start += PageBytes)
            {
                filled += Fill(file, offset + start, destination.Slice(start, Math.Min(PageBytes, destination.Length - start)));
            }

            return filled;
        }
    }
}
