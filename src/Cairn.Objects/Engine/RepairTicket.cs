using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine;

/// <summary>Identifies a version that is missing or damaged on some drive.</summary>
internal readonly record struct RepairTicket(RegisterKey Key, VersionId Slot)
{
    /// <summary>
    /// The version is not damaged, but was written with an erasure code that the store no longer uses.
    /// </summary>
    public bool NeedsRecoding { get; init; }
}
