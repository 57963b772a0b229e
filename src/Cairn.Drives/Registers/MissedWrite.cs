using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>A line of the repair journal. It says that a drive lacks the register's value with this ballot.</summary>
public readonly record struct MissedWrite(DriveId Drive, RegisterKey Key, VersionId Slot, Ballot Ballot)
{
    /// <summary>
    /// The maximum number of lines in a journal page. Even with the longest keys, they fit a message of 16 MiB.
    /// </summary>
    public const int MaxPageLines = 10_000;
}
