namespace Cairn.Primitives.Resources;

/// <summary>Divides the file descriptors of a process among connections, transfers and drives.</summary>
/// <remarks>
/// Purpose: a process without a free descriptor cannot open a shard, load code or start a thread, so it must never use them all.
/// See: docs/deploy/sizing.md.
/// </remarks>
/// <param name="Limit">The process's limit on open files.</param>
public readonly record struct DescriptorBudget(int Limit)
{
    /// <summary>The runtime's libraries, listening ports, SQL workers, and connections to other nodes and to targets.</summary>
    private const int RuntimeFiles = 384;

    /// <summary>A node stays usable below any sensible limit, at the risk of reaching it.</summary>
    private const int MinSharedFiles = 256;

    /// <summary>The largest number of shards that an object has.</summary>
    private const int MaxShards = 16;

    /// <summary>For the connections of all ports together.</summary>
    public int Connections => SharedFiles / 2;

    private int SharedFiles => Math.Max(MinSharedFiles, Limit - RuntimeFiles);

    /// <summary>How many large uploads may run at once. As many downloads may run beside them.</summary>
    /// <param name="storeDrives">The drives of all nodes. A node opens about as many shards for others as they open for it.</param>
    public int CountTransfers(int storeDrives) => SharedFiles / 8 / Math.Clamp(storeDrives, 1, MaxShards);

    /// <summary>How many sorted files the index of one drive may keep open, and how many packs.</summary>
    public int CountIndexFiles(int ownDrives) => SharedFiles / 8 / Math.Max(1, ownDrives);

    /// <summary>How many connections fit beside the files that are open now, which grow with the stored data.</summary>
    public int CountConnectionsBeside(int openFiles) => Limit - (SharedFiles / 4) - openFiles;
}
