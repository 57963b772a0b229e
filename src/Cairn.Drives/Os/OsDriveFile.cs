using Microsoft.Win32.SafeHandles;

namespace Cairn.Drives.Os;

/// <summary>A file of the operating system; every call that may wait for the device runs on the drive's threads.</summary>
/// <remarks>
/// A read from the page cache runs on the caller's thread, because it costs less than two thread switches. If the file
/// system cannot report what is cached, DevicePace decides.
/// Write-back starts while the file is still being written. Otherwise the sync would have to write all of a large file.
/// </remarks>
internal sealed class OsDriveFile(SafeFileHandle handle, DriveThreads threads, DevicePace readPace) : IDriveFile
{
    // This is enough to keep a device busy, and larger than most files.
    private const int WriteOutSize = 8 << 20;

    private long _sentOut;

    public long Length => OsFault.Guard(() => RandomAccess.GetLength(handle));

    public bool IsSlow => threads.IsSlow;

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return new ValueTask(threads.RunAsync(() => OsFault.Guard(() =>
        {
            RandomAccess.Write(handle, bytes.Span, offset);
            SendOut(offset + bytes.Length);
        })));
    }

    public ValueTask WriteAsync(
        long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return new ValueTask(threads.RunAsync(() => OsFault.Guard(() =>
        {
            RandomAccess.Write(handle, parts, offset);
            SendOut(offset + parts.Sum(part => (long)part.Length));
        })));
    }

    public ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (TryReadCached(offset, destination.Span, []))
        {
            return ValueTask.FromResult(destination.Length);
        }

        return readPace.RunAsync(threads, () => OsFault.Guard(() => FileReading.Fill(handle, offset, destination.Span)));
    }

    public bool TryReadCached(long offset, Span<byte> first, Span<byte> second) =>
        LinuxCalls.ReadCached(handle, offset, first, second) == first.Length + second.Length;

    public ValueTask LoadAsync(long offset, int length) =>
        OsFault.Guard(() => FilePages.AreCached(handle, offset, length))
            ? ValueTask.CompletedTask
            : new ValueTask(threads.RunAsync(
                DeviceCall.Read(length), () => OsFault.Guard(() => FilePages.Load(handle, offset, length))));

    public ValueTask SyncAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return new ValueTask(threads.RunAsync(() => LinuxCalls.SyncContent(handle)));
    }

    public ValueTask DisposeAsync()
    {
        handle.Dispose();
        return ValueTask.CompletedTask;
    }

    private void SendOut(long written)
    {
        if (written - _sentOut >= WriteOutSize)
        {
            LinuxCalls.StartWriteOut(handle, _sentOut, written - _sentOut);
            _sentOut = written;
        }
    }
}
