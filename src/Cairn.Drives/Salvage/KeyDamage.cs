namespace Cairn.Drives.Salvage;

/// <summary>What the damage to an index has done to one key, from the worst to the mildest.</summary>
public enum KeyDamage
{
    /// <summary>The record of the key, or of one of its versions, is lost.</summary>
    RecordLost,

    /// <summary>The record is intact, but this drive's shard of its content is lost.</summary>
    ShardLost,

    /// <summary>The record was kept, but a later change or deletion of it may be lost.</summary>
    MayBeOutdated,
}
