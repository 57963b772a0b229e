using System.Buffers;
using Cairn.Primitives.Memory;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Pooled buffers with one owner, which lends them to calls that may outlive it, such as calls to a slow drive.
/// </summary>
/// <remarks>
/// Invariants: the buffers return to the pool when the owner and every loan have been disposed, and no loan is granted
/// after that. The owner and each loan release the buffers only once, however often they are disposed. A loan that
/// never ends wastes memory but is safe.
/// Concurrency: any thread.
/// </remarks>
internal sealed class BufferGroup : IDisposable
{
    private readonly List<IDisposable> _buffers = [];
    private readonly HolderCount _holders = new();
    private readonly Loan _owner;

    public BufferGroup() => _owner = new Loan(this);

    /// <summary>Adds a buffer. Only the owner and the holders of loans may call this.</summary>
    public Memory<byte> Rent(int length)
    {
        PooledBuffer<byte> buffer = BufferPool.Rent(length);
        Adopt(buffer);
        return buffer.Memory[..length];
    }

    /// <summary>Takes ownership of a buffer. Only the owner and the holders of loans may call this.</summary>
    public void Adopt(IDisposable buffer)
    {
        lock (_buffers)
        {
            _buffers.Add(buffer);
        }
    }

    /// <summary>Lends a part of one of the buffers, and keeps all of them until the loan is disposed.</summary>
    public IMemoryOwner<byte> Lend(Memory<byte> part)
    {
        ObjectDisposedException.ThrowIf(!_holders.TryAdd(), this);
        return new Loan(this) { Memory = part };
    }

    /// <summary>Keeps the buffers until the loan is disposed. Null if they are back in the pool already.</summary>
    public IDisposable? TryLend() => _holders.TryAdd() ? new Loan(this) : null;

    public void Dispose() => _owner.Dispose();

    private void Release()
    {
        if (_holders.Release())
        {
            _buffers.ForEach(static buffer => buffer.Dispose());
        }
    }

    private sealed class Loan(BufferGroup group) : IMemoryOwner<byte>
    {
        private BufferGroup? _group = group;

        public Memory<byte> Memory { get; init; }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _group, null) is { } held)
            {
                held.Release();
            }
            else
            {
                BufferPool.ReportDoubleReturn();
            }
        }
    }
}
