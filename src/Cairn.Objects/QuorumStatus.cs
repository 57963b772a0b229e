namespace Cairn.Objects;

/// <summary>Whether reads and writes find their quorums, by the drives that are there and have room.</summary>
/// <remarks>While the erasure code changes, a quorum must also include enough of the drives of the old code.</remarks>
/// <param name="ReadQuorum">Drives of a partition that a read needs.</param>
/// <param name="WriteQuorum">Drives of a partition that a write of the class STANDARD needs.</param>
/// <param name="Partitions">All of them.</param>
/// <param name="Unreadable">Partitions with too few drives for reads.</param>
/// <param name="Unwritable">Partitions with too few drives for writes, or with too little room on them.</param>
public sealed record QuorumStatus(int ReadQuorum, int WriteQuorum, int Partitions, int Unreadable, int Unwritable)
{
    /// <summary>Partitions among <see cref="Unwritable"/> that lack nothing but room.</summary>
    public int WithoutRoom { get; init; }

    /// <summary>Partitions that take writes and would not if one more of their drives failed, though others are there to bear it.</summary>
    public int AtRisk { get; init; }

    /// <summary>The parity shards of the weakest code of the class STANDARD that is in use.</summary>
    public int ParityShards { get; init; }

    /// <summary>The drives of the weakest partition that vote.</summary>
    public int FewestDrives { get; init; }

    /// <summary>How many voting drives can fail before a read lacks its quorum. It is negative if one does.</summary>
    public int ReadTolerance { get; init; }

    /// <summary>The same for a write, regardless of free space.</summary>
    public int WriteTolerance { get; init; }

    /// <summary>Drives of the layout.</summary>
    public int Drives { get; init; }

    /// <summary>Drives that do not answer, or take no writes because writes to them failed.</summary>
    public int AbsentDrives { get; init; }

    /// <summary>Drives that are there and too full to take data.</summary>
    public int FullDrives { get; init; }

    public bool CanRead => Unreadable == 0;

    public bool CanWrite => Unwritable == 0;
}
