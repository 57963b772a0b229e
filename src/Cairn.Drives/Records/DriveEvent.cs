namespace Cairn.Drives.Records;

/// <summary>An event that can change a <see cref="DriveStatus"/>.</summary>
public enum DriveEvent
{
    /// <summary>The drive was opened with a damaged or missing log.</summary>
    LostWrites,

    /// <summary>A hearing found nothing against the drive.</summary>
    Confirmed,

    /// <summary>A witness remembers a mark that the drive lacks.</summary>
    Accused,

    /// <summary>A majority contradicts the marks that the drive remembers.</summary>
    Outvoted,

    /// <summary>The finding against the drive proved wrong.</summary>
    Cleared,

    PruningBegan,

    /// <summary>The drive holds no deleted values, and begins a new history.</summary>
    PruningEnded,

    /// <summary>Healing has given the drive every value that it lacked.</summary>
    Rebuilt,

    /// <summary>An operator makes the drive vote with whatever it holds.</summary>
    Accepted,

    Merged,

    /// <summary>A shard has lost its last entry, but other drives may still refer to it.</summary>
    ShardRetained,

    ShardsReleased,
}
