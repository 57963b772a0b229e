using Cairn.Drives.Os;

namespace Cairn.Testing.Drives;

/// <summary>A file of a memory drive. Everyone who opens the file gets this object, so it stays readable after its removal.</summary>
internal sealed class MemoryFile : IDriveFile
{
    /// <summary>Pages let a file grow without copying, and beyond the size of an array. They stay off the large object heap.</summary>
    private const int PageBytes = 16 << 10;

    private readonly Lock _gate = new();
    private readonly List<byte[]> _pages = [];
    private long _length;

    public long Length => Volatile.Read(ref _length);

    public ValueTask WriteAsync(long offset, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            long end = offset + bytes.Length;
            while ((long)_pages.Count * PageBytes < end)
            {
                _pages.Add(new byte[PageBytes]);
            }

            for (int done = 0; done < bytes.Length;)
            {
                Span<byte> piece = GetPiece(offset + done, bytes.Length - done);
                bytes.Span.Slice(done, piece.Length).CopyTo(piece);
                done += piece.Length;
            }

            Volatile.Write(ref _length, Math.Max(_length, end));
        }

        return ValueTask.CompletedTask;
    }

    public async ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> parts, CancellationToken cancellationToken)
    {
        foreach (ReadOnlyMemory<byte> part in parts)
        {
            await WriteAsync(offset, part, cancellationToken);
            offset += part.Length;
        }
    }

    public ValueTask<int> ReadAsync(long offset, Memory<byte> destination, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            int count = (int)Math.Clamp(_length - offset, 0, destination.Length);
            for (int done = 0; done < count;)
            {
                Span<byte> piece = GetPiece(offset + done, count - done);
                piece.CopyTo(destination.Span[done..]);
                done += piece.Length;
            }

            return new(count);
        }
    }

    public ValueTask SyncAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private Span<byte> GetPiece(long offset, int maxBytes)
    {
        Span<byte> rest = _pages[(int)(offset / PageBytes)].AsSpan((int)(offset % PageBytes));
        return rest[..Math.Min(rest.Length, maxBytes)];
    }
}
