using Cairn.Drives;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Os;
using Microsoft.Win32.SafeHandles;

namespace Cairn.UnitTests.Drives;

/// <summary>Counts a log's flushes as XFS would cause them. It writes to real files, but never syncs them.</summary>
internal sealed class WatchedLogDevice : LogDevice
{
    private long _syncedLength;

    public TimeSpan SyncTime { get; init; } = TimeSpan.FromMilliseconds(11);

    public long FreeBytes { get; init; } = long.MaxValue;

    /// <summary>A write beyond this offset fails for lack of space.</summary>
    public long CapacityBytes { get; init; } = long.MaxValue;

    public Action? BeforeSync { get; set; }

    public int Flushes { get; private set; }

    public long WrittenBytes { get; private set; }

    public override void Write(SafeFileHandle file, ReadOnlySpan<byte> bytes, long offset)
    {
        int fitting = (int)Math.Clamp(CapacityBytes - offset, 0, bytes.Length);
        base.Write(file, bytes[..fitting], offset);
        WrittenBytes += fitting;
        if (fitting < bytes.Length)
        {
            throw new DriveIoException(DriveFault.Full, "The device is full.");
        }
    }

    public override TimeSpan Sync(SafeFileHandle file)
    {
        BeforeSync?.Invoke();
        long length = RandomAccess.GetLength(file);
        Flushes += length == _syncedLength ? 1 : 2;
        _syncedLength = length;
        return SyncTime;
    }

    public override long ReadFreeBytes(SafeFileHandle file) => FreeBytes;
}
