using Cairn.Client.S3;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>A way to divide an object into parts that can be downloaded separately and then checked as a whole.</summary>
/// <remarks>Concurrency: different parts can be read at once. The bytes of each part are added in order.</remarks>
internal abstract class ObjectParts(PartDownload first, int count) : IDisposable
{
    public PartDownload First => first;

    public int Count => count;

    public abstract bool HasChecksum { get; }

    /// <summary>Opens a part other than the first. If the object was replaced, it fails with an <see cref="S3Exception"/>.</summary>
    /// <returns>Null if the part is empty.</returns>
    public abstract Task<PartDownload?> OpenAsync(int index, CancellationToken cancellationToken);

    /// <summary>Adds the next bytes of a part to the checksum.</summary>
    public abstract ValueTask AddAsync(int index, ReadOnlyMemory<byte> bytes, bool isLast);

    /// <summary>Throws an InvalidDataException if the bytes that were added do not match the checksum.</summary>
    public abstract void Verify();

    public virtual void Dispose() => first.Dispose();
}
