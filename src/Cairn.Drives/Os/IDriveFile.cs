namespace Cairn.Drives.Os;

/// <summary>An open file. One writer; readers at any offset.</summary>
public interface IDriveFile : IAsyncDisposable
{
    /// <summary>The file's length in bytes.</summary>
    long Length { get; }

    /// <summary>Whether the device shows signs of seeks, so that readers should load large ranges first.</summary>
    bool MaySeek => false;

    /// <summary>Writes all bytes at the offset. Not durable yet.</summary>
    ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken);

    /// <summary>
    /// Writes the parts consecutively from the offset, in one call to the device. They are not durable yet.
    /// </summary>
    ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken cancellationToken);

    /// <summary>Fills the buffer, up to the end of the file, and returns the number of bytes read.</summary>
    ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken cancellationToken);

    /// <summary>Fills both buffers with consecutive bytes from the page cache. False if that would wait, or the file ends first.</summary>
    bool TryReadCached(long offset, Span<byte> first, Span<byte> second) => false;

    /// <summary>Brings a range of a few megabytes into the page cache, with at most one call to the device.</summary>
    /// <remarks>It completes at once if the range is cached. The file may be disposed before it completes.</remarks>
    ValueTask LoadAsync(long offset, int length) => ValueTask.CompletedTask;

    /// <summary>Makes content and length durable (fdatasync).</summary>
    /// <exception cref="DriveIoException">Writes since the last sync may be lost, so the caller must poison the
    /// drive.</exception>
    ValueTask SyncAsync(CancellationToken cancellationToken);
}
