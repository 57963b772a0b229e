using Cairn.Primitives.Ids;

namespace Cairn.Drives.Registers;

/// <summary>Notifies a drive that a value has reached its quorum.</summary>
/// <param name="Key">The register.</param>
/// <param name="Slot">The slot.</param>
/// <param name="Ballot">The ballot under which the quorum accepted. The slot's entries with lower ballots are
/// dropped.</param>
/// <param name="Missed">The drives that lack the value. This drive adds them to its repair journal with the
/// commit.</param>
public sealed record CommitRequest(RegisterKey Key, VersionId Slot, Ballot Ballot, IReadOnlyList<DriveId> Missed)
{
    /// <summary>
    /// Unless this is None, the drive stores a note for the change log in the batch that commits the value.
    /// </summary>
    public ChangeKind Noted { get; init; }
}
