using Cairn.Client.S3;
using Cairn.Primitives.Memory;

namespace Cairn.Cli.Transfers;

/// <summary>Receives the bytes at an offset of the content. It must not keep the memory.</summary>
internal delegate void ContentSink(ReadOnlyMemory<byte> bytes, long offset);

/// <summary>Reads the content of a file, an object or a pipe once.</summary>
/// <remarks>Failure: the read that reaches the end throws if the content was damaged, or changed while it was read.</remarks>
internal abstract class ContentReader : IDisposable
{
    /// <summary>The size of one read. It keeps system calls rare, and still fits into the processor's cache.</summary>
    public const int ChunkBytes = 512 << 10;

    /// <summary>The size in bytes, or null for a pipe.</summary>
    public long? Size { get; protected set; }

    /// <summary>The modification time of an object, or null for other content.</summary>
    public DateTimeOffset? ModifiedAt { get; protected set; }

    /// <summary>The ETag of an object, without quotes. It is empty for other content.</summary>
    public string ETag { get; protected set; } = "";

    /// <inheritdoc cref="BufferFill"/>
    public abstract ValueTask<int> FillAsync(Memory<byte> buffer, CancellationToken cancellationToken);

    /// <summary>Returns the headers for an object with this content and the given key. Call it before reading the content.</summary>
    public abstract ValueTask<Dictionary<string, string>> ReadHeadersAsync(string targetKey, CancellationToken cancellationToken);

    /// <summary>Passes all of the content to a sink, in order.</summary>
    public Task CopyInOrderAsync(ContentSink sink, CancellationToken cancellationToken) =>
        CopyAsync(FillAsync, sink, offset: 0, cancellationToken);

    /// <summary>Passes all of the content to a sink that accepts concurrent calls in any order.</summary>
    public virtual Task CopyInAnyOrderAsync(ContentSink sink, CancellationToken cancellationToken) =>
        CopyInOrderAsync(sink, cancellationToken);

    public abstract void Dispose();

    protected async Task CopyAsync(BufferFill fill, ContentSink sink, long offset, CancellationToken cancellationToken)
    {
        int chunkBytes = (int)Math.Min(ChunkBytes, (Size ?? ChunkBytes) + 1);
        using PooledBuffer<byte> buffer = BufferPool.Rent(chunkBytes);
        for (int length = chunkBytes; length == chunkBytes; offset += length)
        {
            length = await fill(buffer.Memory[..chunkBytes], cancellationToken);
            sink(buffer.Memory[..length], offset);
        }
    }
}
