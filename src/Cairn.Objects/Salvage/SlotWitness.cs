using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Salvage;

/// <summary>The entries that one drive holds in one slot, and the facts that decide how much they prove.</summary>
internal sealed record SlotWitness(IReadOnlyList<RegisterEntry> Entries)
{
    /// <summary>The drive's position in the partition's quorums, or null if it may lack what it has accepted.</summary>
    public int? Vote { get; init; }

    /// <summary>Whether the drive was replaced, has given up the partition, or was restored from a snapshot.</summary>
    public bool IsOutdated { get; init; }

    /// <summary>Whether another drive has run in a different copy of the store. Both then count as outdated.</summary>
    public bool HasRival { get; init; }

    /// <summary>The epoch of the layout on the drive.</summary>
    public long Epoch { get; init; }

    /// <summary>The highest ballot that the drive has seen in any register.</summary>
    public Ballot Highest { get; init; }

    /// <summary>The highest ballot of any tombstone that the drive may have purged.</summary>
    public Ballot Forgotten { get; init; }
}
