namespace Cairn.Primitives.Resources;

/// <summary>Derives the numbers of workers and connections of a node from the size of its machine.</summary>
/// <remarks>
/// Purpose: a constant that suits two cores would cap a large server. Counts come from here, as bytes come from
/// MemoryBudget and open files from <see cref="DescriptorBudget"/>. Nothing here reads the machine, so tests and the
/// simulator can choose any size.
/// See: docs/deploy/sizing.md.
/// </remarks>
/// <param name="Cores">The logical processors that the process may use.</param>
/// <param name="MemoryBytes">The memory limit of the node.</param>
public sealed record NodeSizing(int Cores, long MemoryBytes)
{
    /// <summary>One core that hashes in lanes keeps up with three that receive, encode and write.</summary>
    private const int CoresPerGroup = 4;

    /// <summary>A standard number of workers is enough to keep this many cores busy.</summary>
    private const int CoresPerStandardSize = 8;

    /// <summary>The largest erasure code, so a write reaches at most this many drives.</summary>
    private const int DrivesPerWrite = 16;

    private const long BytesPerCore = 256L << 20;

    /// <summary>A bond spreads flows by hash. This many nearly always use all links of a bond of four.</summary>
    private const int MaxLanesPerPeer = 16;

    /// <summary>The size for tools, tests and the simulator.</summary>
    public static NodeSizing Small { get; } = new(Cores: 2, MemoryBytes: 4L << 30);

    /// <summary>
    /// The number of batches that are hashed at once, and of copies of the structures that every request locks.
    /// </summary>
    public int CoreGroups => Math.Max(1, Cores / CoresPerGroup);

    // Workers and connections hold buffers, and a small container may see all cores of a large host.
    private int CoresWithMemory => (int)Math.Min(Cores, MemoryBytes / BytesPerCore);

    /// <summary>Multiplies a number of workers that suits a small machine.</summary>
    public int ScaleWorkers(int standard) => standard * Math.Max(1, CoresWithMemory / CoresPerStandardSize);

    /// <summary>Multiplies a number of concurrent writes, without making the queue of any drive longer.</summary>
    public int ScaleWrites(int standard, int storeDrives) =>
        Math.Min(ScaleWorkers(standard), standard * Math.Max(1, storeDrives / DrivesPerWrite));

    /// <summary>The number of connections for small calls to each other node.</summary>
    /// <remarks>There are few, because the calls on one connection share system calls and encryption.</remarks>
    public int CountCallLanes(int peers) =>
        Math.Clamp(CoresWithMemory / CoresPerGroup / Math.Max(1, peers), 1, MaxLanesPerPeer);

    /// <summary>The number of connections for shards to each other node.</summary>
    /// <remarks>All peers together get about one for each core, because a connection encrypts on one core.</remarks>
    public int CountBulkLanes(int peers) =>
        Math.Clamp((int)Math.Ceiling((double)CoresWithMemory / Math.Max(2, peers)), 1, MaxLanesPerPeer);

    /// <summary>Picks the calling thread's copy of a structure that exists once for each group of cores.</summary>
    public static T PickForThread<T>(T[] copies) =>
        copies.Length == 1 ? copies[0] : copies[Environment.CurrentManagedThreadId % copies.Length];
}
