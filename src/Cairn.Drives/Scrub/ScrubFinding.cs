using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Scrub;

/// <summary>One damaged item that a scrub found.</summary>
/// <param name="Kind">The kind of item.</param>
/// <param name="Fault">Corrupt, NotFound or Io.</param>
/// <param name="Key">The damaged register, or a register that refers to the damaged shard. Null if the shard's row names
/// none that does.</param>
/// <param name="Slot">For a shard, the slot of Key that refers to it.</param>
/// <param name="Data">For a shard, its data ID.</param>
public sealed record ScrubFinding(
    ScrubFindingKind Kind, DriveFault Fault, RegisterKey? Key = null, VersionId? Slot = null, DataId? Data = null);
