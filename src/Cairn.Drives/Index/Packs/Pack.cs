using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Index.Packs;

/// <summary>One file of values. One writer appends to it, and any thread may read it.</summary>
internal sealed class Pack(long number, PackFile file, long length, long live) : IDisposable
{
    public long Number => number;

    /// <summary>The pack's length in bytes. The file may be longer if a crash interrupted an append.</summary>
    public long Length { get; private set; } = length;

    /// <summary>
    /// An upper bound of the bytes that rows point to. The value of a replaced row may still be counted.
    /// </summary>
    public long Live { get; set; } = live;

    /// <summary>The bytes of dead values, and of the headers of all entries.</summary>
    public long Dead => Length - Live;

    /// <summary>True if no row points into the pack any more, so that it is about to be removed.</summary>
    public bool IsEmptied { get; set; }

    /// <summary>True if the pack cannot be scanned to its end. Such a pack is never removed.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>True if less than half of the pack is live, and its live values can be moved.</summary>
    public bool IsMostlyDead => !IsEmptied && !IsDamaged && Live * 2 < Length;

    /// <summary>Appends parts in one call. Not durable.</summary>
    /// <exception cref="DriveIoException">The content after <see cref="Length"/> is unknown, which is
    /// harmless.</exception>
    public void Append(IReadOnlyList<ReadOnlyMemory<byte>> parts)
    {
        OsFault.Guard(() => RandomAccess.Write(file.Writable!, parts, Length));
        foreach (ReadOnlyMemory<byte> part in parts)
        {
            Length += part.Length;
        }
    }

    public void Sync() => LinuxCalls.SyncContent(file.Writable!);

    /// <inheritdoc cref="PackFile.Finish"/>
    public void Finish() => file.Finish();

    /// <returns>The number of bytes read, which is less than requested only at the end of the file.</returns>
    /// <exception cref="DriveIoException">Offline if the pack is gone, or the device failed.</exception>
    public int Read(long offset, Span<byte> destination)
    {
        SafeFileHandle handle = file.Hold();
        try
        {
            return FileReading.Fill(handle, offset, destination);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            throw OsFault.ToDriveException(e);
        }
        finally
        {
            handle.DangerousRelease();
        }
    }

    /// <summary>Reads from the page cache without waiting for the device.</summary>
    /// <returns>False if the file is closed, the range is not cached, or the file system cannot tell.</returns>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public bool TryReadCached(long offset, Span<byte> destination)
    {
        SafeFileHandle? handle = file.TryHold();
        try
        {
            return handle is not null && LinuxCalls.ReadCached(handle, offset, destination) == destination.Length;
        }
        finally
        {
            handle?.DangerousRelease();
        }
    }

    public void Dispose() => file.Dispose();
}
