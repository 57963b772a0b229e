using System.Diagnostics;
using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Index.Log;

/// <summary>The system calls that write a log. Tests override them to cut the power or to fill the device.</summary>
internal class LogDevice
{
    /// <exception cref="DriveIoException">The device failed, or is full. Some of the bytes may be written.</exception>
    public virtual void Write(SafeFileHandle file, ReadOnlySpan<byte> bytes, long offset)
    {
        try
        {
            RandomAccess.Write(file, bytes, offset);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            throw OsFault.ToDriveException(e);
        }
    }

    /// <summary>Makes the file's content and length durable, and returns how long that took.</summary>
    /// <exception cref="DriveIoException">The writes since the last sync may be lost.</exception>
    public virtual TimeSpan Sync(SafeFileHandle file)
    {
        long started = Stopwatch.GetTimestamp();
        LinuxCalls.SyncContent(file);
        return Stopwatch.GetElapsedTime(started);
    }

    /// <inheritdoc cref="OverwriteSupport.ReadFreeBytes"/>
    public virtual long ReadFreeBytes(SafeFileHandle file) => OsFault.Guard(() => OverwriteSupport.ReadFreeBytes(file));
}
