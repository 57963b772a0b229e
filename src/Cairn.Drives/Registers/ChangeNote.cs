using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>
/// A change that a drive has committed and that the change log may lack. Its ballot identifies it uniquely.
/// </summary>
public readonly record struct ChangeNote(RegisterKey Key, VersionId Slot, Ballot Ballot, ChangeKind Kind);
