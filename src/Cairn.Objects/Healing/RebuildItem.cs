using Cairn.Drives.Registers;

namespace Cairn.Objects.Healing;

/// <summary>A register that a rebuild has to visit.</summary>
/// <param name="Key">The register.</param>
/// <param name="Slots">The slots, by ballot, because a drive that has accepted a value refuses lower ballots.</param>
/// <param name="IsInherited">The target may have an entry from before its recovery, whose shards may be gone.</param>
internal sealed record RebuildItem(RegisterKey Key, RebuildSlot[] Slots, bool IsInherited)
{
    /// <summary>The register has too many versions for one item, and another item may follow.</summary>
    public bool IsCut { get; init; }
}
