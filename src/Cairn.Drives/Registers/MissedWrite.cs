using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>A line of the repair journal: that drive lacks what this register holds under this ballot.</summary>
public readonly record struct MissedWrite(DriveId Drive, RegisterKey Key, VersionId Slot, Ballot Ballot)
{
    /// <summary>The most lines in a page of a journal. With the longest keys, they fit a message of 16 MiB.</summary>
    public const int MaxPageLines = 10_000;
}
