using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>What one drive holds for one register.</summary>
/// <remarks>
/// Entries contains at least: every entry that is not known to be committed; the committed entry of each slot that such
/// an entry would supersede; the newest (by Birth) committed live entry; every tombstone younger than that one; and all
/// entries of the requested slot, if any. They are sorted by Birth and then by Ballot, highest first.
/// </remarks>
/// <param name="IsVoting">False on a recovering drive, where the absence of an entry proves nothing.</param>
/// <param name="Promised">The highest ballot that the drive has promised.</param>
/// <param name="Entries">See remarks.</param>
/// <param name="Inline">
/// This drive's shard of Data[0] of the first live entry, or of the requested slot. It is set only if the caller asked
/// for it and the shard is inline.
/// </param>
/// <param name="HasInline">True if Inline holds the shard, even if that shard is empty.</param>
public record RegisterView(
    bool IsVoting,
    Ballot Promised,
    IReadOnlyList<RegisterEntry> Entries,
    ReadOnlyMemory<byte> Inline = default,
    bool HasInline = false)
{
    /// <summary>
    /// An entry that was accepted at or below this ballot may have been dropped since, and may have been a tombstone
    /// that all drives have purged. The floor is the highest promise before this request. In the response to a prepare,
    /// or if the drive holds no entry of the register, it is at most the highest ballot that the drive has purged in
    /// any register.
    /// </summary>
    public Ballot Floor { get; init; }

    /// <summary>
    /// Whether the drive has accepted or promised nothing for the register between this view and a later one.
    /// </summary>
    public virtual bool IsStillTrueIn(RegisterView later)
    {
        ArgumentNullException.ThrowIfNull(later);
        return later.Promised == Promised;
    }

    /// <summary>
    /// Whether the drive shows no entry of the slot at or below the ballot, and may have purged a tombstone at or above
    /// it.
    /// </summary>
    /// <remarks>Entries above the ballot prove nothing, because they may have arrived after the purge.</remarks>
    public virtual bool MayHaveForgotten(VersionId slot, Ballot ballot)
    {
        if (Floor < ballot)
        {
            return false;
        }

        foreach (RegisterEntry entry in Entries)
        {
            if (entry.Slot == slot && entry.Ballot <= ballot)
            {
                return false;
            }
        }

        return true;
    }
}
