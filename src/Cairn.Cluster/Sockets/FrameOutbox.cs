using Cairn.Cluster.Security;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Memory;

namespace Cairn.Cluster.Sockets;

/// <summary>The sending half of a connection. It batches the frames of many senders into few writes.</summary>
/// <remarks>
/// A sender never writes itself. If no write is in progress, it schedules one on the thread pool. Other senders queue
/// their frames until that write runs, so they share one system call, which costs more than all the other work. With 64
/// calls in flight, this takes a third of the CPU time of writing each frame immediately.
/// Small frames in one write are sealed (encrypted) together as a bundle, once the peer is known to support bundles.
/// This saves a fixed cost of about a microsecond per seal at both ends.
/// Frames with a flow take turns behind all others, in a second queue of the same size. Their senders also wait in that queue.
/// Invariants: frames are sealed in the order in which they are written. The queue exceeds its size limit by less than
/// one frame. Senders that wait for space keep their order, because a receiver that reads ahead stalls on a frame that is overtaken.
/// Concurrency: thread-safe. Only one write runs at a time.
/// </remarks>
internal sealed class FrameOutbox(Stream stream, FrameSeal? seal, int maxQueuedBytes)
{
    // The maximum size of one write, and therefore of a bundle. A larger frame is written on its own.
    private const int BatchBytes = FrameInbox.MaxBundle;

    // Copying a larger frame out of a bundle costs more than sealing it separately.
    private const int LargestBundled = 16 << 10;

    private readonly Lock _gate = new();
    private readonly Queue<Frame> _queue = new();

    // It is empty unless the queue is full.
    private readonly LinkedList<Waiter> _waiting = [];

    // A waiter that was canceled stays here until its turn.
    private readonly FairQueue<Waiter> _turns = new();

    // Only the writer uses this list. It seals frames outside the lock, so that senders do not wait for the encryption.
    private readonly List<Frame> _taken = [];
    private PooledBuffer<byte> _batch = BufferPool.Rent(BatchBytes / 8);
    private long _queuedBytes;
    private long _turnBytes;
    private bool _isWriting;
    private bool _isEnded;
    private volatile bool _isBundling;
    private volatile bool _hasPlainShards;

    private int TagSize => seal is null ? 0 : FrameSeal.TagSize;

    /// <summary>Called when a write fails.</summary>
    public required Action OnFailed { get; init; }

    /// <summary>Queues a frame, and waits if the queue is full. Takes ownership of the frame.</summary>
    /// <returns>False when the connection has ended.</returns>
    public async ValueTask<bool> SendAsync(Frame frame, CancellationToken cancellationToken)
    {
        Waiter? waiter = null;
        while (waiter is null)
        {
            if (TryQueue(frame))
            {
                return true;
            }

            lock (_gate)
            {
                if (_isEnded)
                {
                    frame.Dispose();
                    return false;
                }

                waiter = HasSpaceFor(frame) ? null : AddWaiter(frame);
            }
        }

        if (waiter.Task.IsCompletedSuccessfully)
        {
            return await waiter.Task;
        }

        await using CancellationTokenRegistration registration = cancellationToken.Register(() => Abandon(waiter, cancellationToken));
        return await waiter.Task;
    }

    /// <summary>
    /// Queues a frame, or returns false if the queue is full or the connection has ended. Takes ownership of the frame
    /// in either case.
    /// </summary>
    public bool TrySend(Frame frame)
    {
        if (TryQueue(frame))
        {
            return true;
        }

        frame.Dispose();
        return false;
    }

    /// <summary>Enables bundles, once the peer is known to support them.</summary>
    public void BeginBundles() => _isBundling = seal is not null;

    /// <summary>Stops encrypting shard data, once the peer is known to accept that.</summary>
    public void BeginPlainShards() => _hasPlainShards = true;

    /// <summary>Stops sending, and drops the queued frames.</summary>
    public void End()
    {
        lock (_gate)
        {
            _isEnded = true;
            while (_queue.TryDequeue(out Frame? frame))
            {
                frame.Dispose();
            }

            foreach (Waiter waiter in _waiting)
            {
                waiter.Refuse();
            }

            while (_turns.Count > 0)
            {
                _turns.Take().Refuse();
            }

            _waiting.Clear();
            _queuedBytes = 0;
            if (!_isWriting)
            {
                ReturnBatch();
            }
        }
    }

    // A write is in progress whenever anything is queued, so a frame of a flow cannot overtake its predecessor.
    private bool HasSpaceFor(Frame frame) => frame.Flow is null ? _queuedBytes < maxQueuedBytes : !_isWriting;

    private Waiter AddWaiter(Frame frame)
    {
        Waiter waiter = new(frame);
        if (frame.Flow is { } flow)
        {
            _turns.Add(waiter, waiter.Bytes, flow);
            if (_turnBytes < maxQueuedBytes)
            {
                waiter.SetResult(true);
            }

            _turnBytes += waiter.Bytes;
        }
        else
        {
            waiter.Node = _waiting.AddLast(waiter);
        }

        return waiter;
    }

    private void Abandon(Waiter waiter, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (waiter.TrySetCanceled(cancellationToken))
            {
                waiter.Node?.List!.Remove(waiter.Node);
                waiter.Frame.Dispose();
            }
        }
    }

    private bool TryQueue(Frame frame)
    {
        lock (_gate)
        {
            if (_isEnded || !HasSpaceFor(frame))
            {
                return false;
            }

            _queue.Enqueue(frame);
            _queuedBytes += frame.Bytes.Length;
            if (_isWriting)
            {
                return true;
            }

            _isWriting = true;
        }

        _ = WriteAsync();
        return true;
    }

    private async Task WriteAsync()
    {
        try
        {
            do
            {
                await Task.Yield();
                int atMost = Take();
                if (_taken is [{ PayloadLength: > LargestBundled } only])
                {
                    _taken.Clear();
                    await WriteInPlaceAsync(only);
                    continue;
                }

                // Fill the batch before reading _batch, because filling may replace it with a larger buffer.
                int length = FillBatch(atMost);
                await stream.WriteAsync(_batch.Memory[..length], CancellationToken.None);
                LinkTraffic.CountSent(length);
            }
            while (!IsDone());
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or InvalidOperationException or OutOfMemoryException)
        {
            StopWriting();
            OnFailed();
        }
    }

    // A frame that is sent alone needs no second buffer, which would push other data out of the processor's cache.
    private async Task WriteInPlaceAsync(Frame frame)
    {
        using (frame)
        {
            Memory<byte> bytes = frame.GetBytesWithTag(TagSize);
            Write(frame, bytes.Span);
            await stream.WriteAsync(bytes, CancellationToken.None);
            LinkTraffic.CountSent(bytes.Length);
        }
    }

    /// <summary>Takes the frames for the next write from the queue.</summary>
    /// <returns>The maximum size of that write, or 0 if the connection has ended in the meantime.</returns>
    private int Take()
    {
        int length = 0;
        lock (_gate)
        {
            while (_queue.TryPeek(out Frame? next) && (length == 0 || length + SizeOf(next) <= BatchBytes))
            {
                _taken.Add(_queue.Dequeue());
                _queuedBytes -= next.Bytes.Length;
                length += SizeOf(next);
            }

            while (_queuedBytes < maxQueuedBytes && _waiting.First?.Value is { } waiter)
            {
                _waiting.RemoveFirst();
                _queue.Enqueue(waiter.Frame);
                _queuedBytes += waiter.Frame.Bytes.Length;
                waiter.SetResult(true);
            }

            while (_queue.Count == 0 && _turns.TryPeek(out Waiter? turn) && (length == 0 || length + turn.Bytes + TagSize <= BatchBytes))
            {
                _turnBytes -= _turns.Take().Bytes;
                if (!turn.Task.IsCanceled)
                {
                    turn.TrySetResult(true);
                    _taken.Add(turn.Frame);
                    length += turn.Bytes + TagSize;
                }
            }
        }

        return length;
    }

    /// <summary>Seals the frames that were taken, and moves them into the batch.</summary>
    /// <returns>The size of the batch in bytes.</returns>
    private int FillBatch(int atMost)
    {
        if (_batch.Length < atMost)
        {
            PooledBuffer<byte> larger = BufferPool.Rent(atMost);
            _batch.Dispose();
            _batch = larger;
        }

        int length = 0;
        for (int first = 0; first < _taken.Count;)
        {
            int count = CountBundled(first);
            length += count == 1
                ? Write(_taken[first], _batch.Span[length..])
                : WriteBundle(first, count, _batch.Span[length..]);
            first += count;
        }

        _taken.ForEach(static frame => frame.Dispose());
        _taken.Clear();
        return length;
    }

    // Returns how many frames to send together. A result of 1 means that the frame is sent without a bundle.
    private int CountBundled(int first)
    {
        int count = 0;
        while (_isBundling && first + count < _taken.Count && _taken[first + count].Bytes.Length <= LargestBundled)
        {
            count++;
        }

        return Math.Max(1, count);
    }

    // A bundle is never longer than its frames would be separately: it adds one header, but saves at least one tag of
    // the same size.
    private int WriteBundle(int first, int count, Span<byte> target)
    {
        int length = Frame.HeaderSize;
        for (int i = first; i < first + count; i++)
        {
            _taken[i].Finish();
            ReadOnlySpan<byte> bytes = _taken[i].Bytes.Span;
            bytes.CopyTo(target[length..]);
            length += bytes.Length;
        }

        Span<byte> header = target[..Frame.HeaderSize];
        Frame.WriteBundleHeader(header, length - Frame.HeaderSize);
        seal!.Seal(header, target[Frame.HeaderSize..length], target[Frame.HeaderSize..(length + FrameSeal.TagSize)]);
        return length + FrameSeal.TagSize;
    }

    private bool IsDone()
    {
        lock (_gate)
        {
            if (_queue.Count > 0 || _turns.Count > 0)
            {
                return false;
            }

            StopWriting();
            return true;
        }
    }

    private void StopWriting()
    {
        lock (_gate)
        {
            _isWriting = false;
            if (_isEnded)
            {
                ReturnBatch();
            }
        }
    }

    private int SizeOf(Frame frame) => frame.Bytes.Length + TagSize;

    /// <summary>Seals a frame into the target, which may be the frame's own memory.</summary>
    private int Write(Frame frame, Span<byte> target)
    {
        frame.Finish();
        ReadOnlySpan<byte> bytes = frame.Bytes.Span;
        target = target[..SizeOf(frame)];
        if (seal is not null && !(_hasPlainShards && frame.IsShardData))
        {
            bytes[..Frame.HeaderSize].CopyTo(target);
            seal.Seal(target[..Frame.HeaderSize], bytes[Frame.HeaderSize..], target[Frame.HeaderSize..]);
            return target.Length;
        }

        if (!bytes.Overlaps(target))
        {
            bytes.CopyTo(target);
        }

        if (seal is not null)
        {
            Frame.MarkPlain(target, isPlain: true);
            seal.Sign(target);
        }

        return target.Length;
    }

    private void ReturnBatch()
    {
        _batch.Dispose();
        seal?.Dispose();
    }

    private sealed class Waiter(Frame frame) : TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public Frame Frame => frame;

        public int Bytes { get; } = frame.Bytes.Length;

        /// <summary>The place among the senders that wait for space. It is null for a frame with a flow.</summary>
        public LinkedListNode<Waiter>? Node { get; set; }

        public void Refuse()
        {
            if (!Task.IsCanceled)
            {
                TrySetResult(false);
                frame.Dispose();
            }
        }
    }
}
