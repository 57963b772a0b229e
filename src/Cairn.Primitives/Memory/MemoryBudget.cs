using System.Numerics;

namespace Cairn.Primitives.Memory;

/// <summary>Divides the memory of a node among everything that grows with load or with data.</summary>
/// <remarks>
/// Purpose: a node must fit its limit, so every cache takes its size from here and every request reserves its buffers here.
/// The shares are fixed: a query cannot starve uploads, and large transfers cannot starve small requests.
/// See: docs/deploy/sizing.md.
/// </remarks>
public sealed class MemoryBudget
{
    /// <summary>The smallest limit that a node without tables fits.</summary>
    public const long MinBytes = 256L << 20;

    /// <summary>The smallest limit that also has space for a SQL worker.</summary>
    public const long MinBytesWithTables = 512L << 20;

    /// <summary>Compiled code, thread stacks, and the native memory of the runtime and its libraries.</summary>
    private const long RuntimeBytes = 96L << 20;

    /// <summary>The sum of all caches and queues on the managed heap at their full sizes.</summary>
    private const long FullCacheBytes = 1024L << 20;

    /// <summary>Every cache on the managed heap has its full size under this limit.</summary>
    private const long AmpleBytes = 16L << 30;

    private const int MinStepBytes = 512 << 10;

    /// <summary>The limit allows one connection for each of these. Most connections hold far less, and only while they are busy.</summary>
    private const int BytesPerConnection = 512 << 10;

    /// <param name="limit">A limit below <see cref="MinBytes"/> is divided as if it were that large.</param>
    /// <param name="hasTables">Whether the node runs SQL workers. If not, their share goes to the other parts.</param>
    /// <param name="time">Measures how long reservations wait.</param>
    /// <param name="maxTransfers">How many large requests, and how many downloads, the limit on open files allows at once.</param>
    public MemoryBudget(MemoryLimit limit, bool hasTables, TimeProvider time, int maxTransfers = int.MaxValue)
    {
        Limit = limit;
        long total = Math.Max(limit.Bytes, MinBytes);
        long shared = total - RuntimeBytes;
        long queries = hasTables ? shared / 3 : 0;
        long rest = shared - queries;
        IndexBytes = rest / 7;
        HeapBytes = rest - IndexBytes;

        // The heap also holds the buffers of connections, background work, and garbage that is not collected yet.
        CacheBytes = Math.Min(FullCacheBytes, HeapBytes / 5);
        ReadAheadBytes = (int)Math.Clamp(total >> 14, 32 << 10, 1 << 20);
        ShardWindowBytes = (int)Math.Clamp(total >> 12, 256 << 10, 1 << 20);
        StepBytes = 1 << BitOperations.Log2((ulong)Math.Clamp(total >> 13, MinStepBytes, 2 << 20));
        MaxConnections = (int)Math.Min(int.MaxValue / 2, total / BytesPerConnection);
        int maxWaiting = (int)Math.Min(int.MaxValue, total / 16 / ReadAheadBytes);
        SmallRequests = new MemoryShare(HeapBytes / 16, maxWaiting, time);
        LargeRequests = new MemoryShare(HeapBytes / 6, maxWaiting, time) { MaxLeases = maxTransfers };
        Downloads = new MemoryShare(HeapBytes / 12, maxWaiting, time) { MaxLeases = maxTransfers };
        Windows = new MemoryShare(HeapBytes / 32, maxWaiting: 0, time);
        Queries = new MemoryShare(queries, maxWaiting, time);
    }

    public MemoryLimit Limit { get; }

    /// <summary>For the block cache and the write buffers of all indexes, which are native memory.</summary>
    public long IndexBytes { get; }

    /// <summary>For the managed heap. It contains <see cref="CacheBytes"/> and <see cref="RequestBytes"/>.</summary>
    public long HeapBytes { get; }

    /// <summary>For all caches on the managed heap together.</summary>
    public long CacheBytes { get; }

    /// <summary>For pooled buffers between two uses. Those that the pools drop are freed only by full collections.</summary>
    public long IdleBufferBytes => Math.Min(HeapBytes / 8, Environment.ProcessorCount * (128L << 20));

    /// <summary>For the packs and blocks of a backup or a restore of the whole store.</summary>
    public long BackupBytes => HeapBytes / 8;

    /// <summary>How many connections the memory allows on all ports together.</summary>
    public int MaxConnections { get; }

    /// <summary>How much a connection receives before its request reads it.</summary>
    public int ReadAheadBytes { get; }

    /// <summary>How much of a shard may always be on its way to another node before that node confirms it.</summary>
    public int ShardWindowBytes { get; }

    /// <summary>How much of an object a transfer handles in one step.</summary>
    /// <remarks>Each step has a fixed cost. Steps grow with the limit, so that larger ones never mean fewer transfers.</remarks>
    public int StepBytes { get; private init; }

    /// <summary>For requests that need only a few buffers, and only for a moment.</summary>
    public MemoryShare SmallRequests { get; }

    /// <summary>For uploads, copies and large bodies of the table API.</summary>
    public MemoryShare LargeRequests { get; }

    /// <summary>A share of their own, because a client may read a download only as fast as its own upload of it goes.</summary>
    public MemoryShare Downloads { get; }

    /// <summary>For what transfers keep in flight on long links beyond their reservation. Nothing waits for this share.</summary>
    public MemoryShare Windows { get; }

    /// <summary>The three shares for requests together.</summary>
    public long RequestBytes => SmallRequests.CapacityBytes + LargeRequests.CapacityBytes + Downloads.CapacityBytes;

    /// <summary>For the processes of SQL workers.</summary>
    public MemoryShare Queries { get; }

    /// <summary>A budget under which every cache has its full size, for tools and tests. Transfers take small steps.</summary>
    public static MemoryBudget CreateAmple(TimeProvider time) =>
        new(new(AmpleBytes, MemorySource.Machine), hasTables: true, time) { StepBytes = MinStepBytes };

    /// <summary>The limit and its main shares, as one line for people.</summary>
    public override string ToString()
    {
        string queries = Queries.CapacityBytes == 0 ? "" : $", queries {Queries.CapacityBytes >> 20} MiB";
        string warning = Limit.Bytes < MinBytes ? $"; this is below the minimum of {MinBytes >> 20} MiB" : "";
        return $"{Limit}: requests {RequestBytes >> 20} MiB, indexes and caches {(IndexBytes + CacheBytes) >> 20} MiB{queries}{warning}";
    }

    /// <summary>The size of a cache or a queue on the managed heap. All of them shrink by the same factor.</summary>
    /// <param name="fullBytes">Its size when memory is plentiful.</param>
    public long ScaleCache(long fullBytes) => (long)(fullBytes * ((double)CacheBytes / FullCacheBytes));
}
