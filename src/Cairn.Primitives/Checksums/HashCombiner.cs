using System.Runtime.CompilerServices;
using Cairn.Primitives.Checksums.Lanes;

namespace Cairn.Primitives.Checksums;

/// <summary>Lets concurrent hash streams share the lanes of one or more cores.</summary>
/// <remarks>
/// <para>Purpose: each upload hashes its own bytes, and the hash of one stream leaves most of a core idle. Streams that have
/// bytes at the same time are hashed together, for about the price of one.</para>
/// <para>This is flat combining (Hendler, Incze, Shavit, Tzafrir, 2010), with awaiting in place of spinning: (1) a
/// stream that has bytes enters the queue; (2) if nobody leads and a core is free, it leads: it steps back once, so
/// that other streams that are ready can enter, and then takes as many from the front as there are lanes; (3) it hashes
/// them all; (4) it wakes the others. Unlike in the paper, the lead passes to the front of the queue as soon as a core
/// is free, which may be before (3). No thread and no timer waits for company: while all cores hash, the next batch
/// gathers, so batches grow with the load, and a stream that is the only open one hashes at once.</para>
/// <para>Invariants: there is a leader if and only if the queue is not empty and fewer than <see cref="MaxCores"/>
/// batches are being hashed. The leader is at the front of the queue, so it is always part of its batch.</para>
/// <para>Concurrency: any number of streams; the lock covers queue operations only.</para>
/// </remarks>
public abstract class HashCombiner
{
    private readonly Lock _lock = new();
    private readonly Queue<HashStream> _waiting = new();
    private bool _hasLeader;
    private readonly int _laneCount;
    private int _openCount;
    private int _busyCores;

    private protected HashCombiner(int laneCount) => _laneCount = laneCount;

    /// <summary>
    /// Its streams are hashed by tasks with a scheduler of their own, which may have to wait for a processor. Whoever else has bytes
    /// for one hashes them alone.
    /// </summary>
    public bool IsForBulk { get; init; }

    /// <summary>The number of batches that may be hashed at once.</summary>
    public int MaxCores { get; init; } = 1;

    /// <summary>The number of streams that are open.</summary>
    public int OpenCount => Volatile.Read(ref _openCount);

    /// <summary>Whether waiting for a turn can gain anything.</summary>
    internal bool HasCompany => _laneCount > 1
        && OpenCount > 1
        && !(IsForBulk && TaskScheduler.Current == TaskScheduler.Default);

    /// <summary>Starts a message. Dispose the stream when the message has ended: while several are open, each steps
    /// back once before it hashes alone.</summary>
    public HashStream OpenStream()
    {
        Interlocked.Increment(ref _openCount);
        return new HashStream(this, CreateMessage());
    }

    internal void Close() => Interlocked.Decrement(ref _openCount);

    /// <summary>(1) and (2): queues the stream; true if it leads now.</summary>
    internal bool Enter(HashStream stream)
    {
        lock (_lock)
        {
            _waiting.Enqueue(stream);
            return AppointLeader() is not null;
        }
    }

    /// <summary>(2) to (4), on behalf of the front of the queue, whose own piece is done when this returns.</summary>
    internal void Lead()
    {
        Lanes<HashStream> streamLanes = default;
        Span<HashStream> streams = streamLanes;
        streams = streams[..TakeBatch(streams, out HashStream? nextLeader)];
        nextLeader?.Wake(leads: true, null);
        Exception? failure = null;
        try
        {
            Hash(streams);
        }
        catch (Exception exception)
        {
            // Memory that its owner freed too early. Nobody knows which states have advanced, so all of them fail.
            failure = exception;
        }

        // (4) First the next leader: on a pool thread's own queue it then runs after the streams woken here, and their
        // next pieces join its batch.
        EndBatch()?.Wake(leads: true, null);
        foreach (var follower in streams[1..])
        {
            follower.Wake(leads: false, failure);
        }

        if (failure is not null)
        {
            throw new InvalidOperationException("Hashing a batch of streams failed.", failure);
        }
    }

    private protected abstract BlockHash CreateMessage();

    /// <summary>Appends the piece of each stream to its message.</summary>
    private protected abstract void Hash(ReadOnlySpan<HashStream> streams);

    /// <summary>Puts the message and the piece of each stream into its lane.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private protected static void Gather<T>(
        ReadOnlySpan<HashStream> streams, Span<T> messages, Span<ReadOnlyMemory<byte>> pieces)
        where T : BlockHash
    {
        for (int lane = 0; lane < streams.Length; lane++)
        {
            messages[lane] = (T)streams[lane].Message;
            pieces[lane] = streams[lane].Piece;
        }
    }

    private int TakeBatch(Span<HashStream> batch, out HashStream? nextLeader)
    {
        lock (_lock)
        {
            var count = int.Min(_laneCount, _waiting.Count);
            for (var lane = 0; lane < count; lane++)
            {
                batch[lane] = _waiting.Dequeue();
            }

            _busyCores++;
            _hasLeader = false;
            nextLeader = AppointLeader();
            return count;
        }
    }

    private HashStream? EndBatch()
    {
        lock (_lock)
        {
            _busyCores--;
            return AppointLeader();
        }
    }

    // The caller holds the lock.
    private HashStream? AppointLeader()
    {
        if (_hasLeader || _busyCores == MaxCores)
        {
            return null;
        }

        _hasLeader = _waiting.TryPeek(out var next);
        return next;
    }

    [InlineArray(Md5Kernel.MaxLanes)]
    private protected struct Lanes<T>
    {
        private T _first;
    }
}
