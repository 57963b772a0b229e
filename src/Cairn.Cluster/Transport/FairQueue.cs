using System.Diagnostics.CodeAnalysis;

namespace Cairn.Cluster.Transport;

/// <summary>Orders the frames that wait for one connection, so that its flows get equal shares of it.</summary>
/// <remarks>
/// Rules:
/// (1) A frame's virtual time is that of its flow's previous frame plus its size. The lowest goes first.
/// (2) A flow that has sent nothing lately gets a head start, so a short shard does not wait for a turn of all long ones.
/// (3) The clock advances with every frame, so a steady supply of short shards cannot starve a long one.
/// (4) Background work shares one queue, which gets a fifth of a busy connection. With a long backlog it gets half, because its
/// calls would otherwise reach their deadline and be repeated.
/// Concurrency: one caller at a time.
/// See: Golestani, "A Self-Clocked Fair Queueing Scheme for Broadband Applications", 1994.
/// </remarks>
internal sealed class FairQueue<T>
    where T : class
{
    private const int HeadStartBytes = 1 << 20;
    private const int ClientBytesPerBackgroundByte = 4;
    private const int LongBacklogBytes = 8 << 20;

    private readonly PriorityQueue<(T Item, int Bytes), (long Finish, long Order)> _clients = new();
    private readonly Queue<(T Item, int Bytes)> _background = new();
    private long _now;
    private long _order;
    private long _backgroundBytes;

    // The bytes of clients that have overtaken the oldest frame of background work.
    private long _overtakingBytes;

    public int Count => _clients.Count + _background.Count;

    private bool IsBackgroundNext => _background.TryPeek(out (T Item, int Bytes) next) // (4)
        && (_clients.Count == 0
            || _overtakingBytes >= (long)next.Bytes * (_backgroundBytes > LongBacklogBytes ? 1 : ClientBytesPerBackgroundByte));

    public void Add(T item, int bytes, FrameFlow flow)
    {
        if (flow.IsBackground)
        {
            _background.Enqueue((item, bytes));
            _backgroundBytes += bytes;
            return;
        }

        flow.Finish = Math.Max(flow.Finish, _now - HeadStartBytes) + bytes; // (1), (2)
        _clients.Enqueue((item, bytes), (flow.Finish, _order++));
    }

    /// <summary>Returns the item that <see cref="Take"/> would remove.</summary>
    public bool TryPeek([NotNullWhen(true)] out T? item)
    {
        item = Count == 0 ? null : IsBackgroundNext ? _background.Peek().Item : _clients.Peek().Item;
        return item is not null;
    }

    /// <summary>Removes the next item. The queue must not be empty.</summary>
    public T Take()
    {
        if (IsBackgroundNext)
        {
            (T item, int bytes) = _background.Dequeue();
            _backgroundBytes -= bytes;
            _overtakingBytes = 0;
            return item;
        }

        _clients.TryDequeue(out (T Item, int Bytes) next, out (long Finish, long Order) rank);
        _now = Math.Max(_now, rank.Finish) + (next.Bytes / (_clients.Count + 1)); // (3)
        _overtakingBytes += _background.Count > 0 ? next.Bytes : 0;
        return next.Item;
    }
}
