using System.Collections.Concurrent;
using Cairn.Primitives.Memory;

namespace Cairn.Client.S3;

/// <summary>Divides a source into numbered parts. All parts but the last have the same size, as R2 requires.</summary>
/// <remarks>
/// Concurrency: any number of senders can ask for a part. The source is read by one of them at a time.
/// Failure: the buffer of a failed read or request is left to the garbage collector, because it may still be in use.
/// </remarks>
internal sealed class PartReader(BufferFill fill, int partBytes) : IDisposable
{
    private readonly SemaphoreSlim _reading = new(1);

    /// <summary>The pool does not keep large parts, so they are reused here.</summary>
    private readonly ConcurrentStack<byte[]> _large = [];

    private byte[]? _first;
    private int _count;

    public int PartBytes => partBytes;

    public long ReadBytes { get; private set; }

    public bool HasEnded { get; private set; }

    /// <summary>Supplies a full first part that was already read from the source.</summary>
    public void StartWith(byte[] part) => _first = part;

    /// <summary>Reads the next part, if there is one, and lends it to a function together with its number.</summary>
    public async Task UseNextAsync(Func<int, ReadOnlyMemory<byte>, Task> use, CancellationToken cancellationToken)
    {
        // If the source fails, the semaphore stays taken. The other senders are then canceled without reading again.
        await _reading.WaitAsync(cancellationToken);
        if (HasEnded)
        {
            _reading.Release();
            return;
        }

        byte[]? large = _first ?? TakeLarge();
        PooledBuffer<byte>? pooled = large is null ? BufferPool.Rent(partBytes) : null;
        Memory<byte> buffer = pooled is null ? large : pooled.Memory[..partBytes];
        int length = _first?.Length ?? await fill(buffer, cancellationToken);
        _first = null;
        HasEnded = length < partBytes;
        ReadBytes += length;
        int number = ++_count;
        if (length > 0 && number > Transfer.MaxParts)
        {
            throw new InvalidDataException(
                $"the stream is longer than {(long)Transfer.MaxParts * partBytes:N0} bytes; "
                + "give its size with --expected-size");
        }

        _reading.Release();
        if (length > 0)
        {
            await use(number, buffer[..length]);
        }

        pooled?.Dispose();
        if (large is not null)
        {
            _large.Push(large);
        }
    }

    public void Dispose() => _reading.Dispose();

    private byte[]? TakeLarge()
    {
        if (partBytes <= ParallelTransfer.PartBytes)
        {
            return null;
        }

        return _large.TryPop(out byte[]? spare) ? spare : GC.AllocateUninitializedArray<byte>(partBytes);
    }
}
