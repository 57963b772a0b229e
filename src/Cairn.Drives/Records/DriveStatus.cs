using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>The state that decides whether a drive serves, whether it votes, and what must happen before it does.</summary>
/// <remarks>
/// Invariants: a drive with a finding against it does not vote. An outdated drive is not complete. A drive has a witness
/// exactly while its finding can be lifted.
/// Concurrency: immutable, and <see cref="After"/> is pure.
/// See: docs/design/restored-drives.md.
/// </remarks>
/// <param name="Stage">The result of the hearings.</param>
/// <param name="IsComplete">Whether the drive needs no rebuild, provided that any finding against it is wrong.</param>
/// <param name="Cleanup">The work that is due while the drive is in service.</param>
/// <param name="Witness">The drive whose testimony made this one suspected or refused.</param>
public sealed record DriveStatus(DriveStage Stage, bool IsComplete, DriveCleanup Cleanup, DriveId? Witness = null)
{
    /// <summary>Whether the drive is out of service, because it went back in time or is a clone.</summary>
    public bool HasFinding => Stage is not (DriveStage.Unchecked or DriveStage.Trusted);

    public bool IsVoting => IsComplete && !HasFinding;

    /// <summary>Whether a shard without an entry must be kept, because the drive may have lost the entry.</summary>
    public bool IsRetaining => Cleanup != DriveCleanup.None;

    private DriveCleanup AtLeastRelease => Cleanup == DriveCleanup.None ? DriveCleanup.Release : Cleanup;

    private DriveCleanup AtMostRelease => Cleanup == DriveCleanup.Merge ? DriveCleanup.Release : Cleanup;

    /// <summary>Returns the next status, or null if the event does not apply to this one.</summary>
    /// <param name="change">The event.</param>
    /// <param name="witness">The drive that testifies, for <see cref="DriveEvent.Accused"/> and <see cref="DriveEvent.Outvoted"/>.</param>
    public DriveStatus? After(DriveEvent change, DriveId witness = default) => (change, Stage) switch
    {
        // The damaged log may itself explain the finding, so no later testimony can show that the finding was wrong.
        (DriveEvent.LostWrites, DriveStage.Suspected) => new(DriveStage.Outdated, IsComplete: false, AtLeastRelease),
        (DriveEvent.LostWrites, _) => this with { IsComplete = false, Cleanup = AtLeastRelease },

        (DriveEvent.Confirmed, DriveStage.Unchecked) => this with { Stage = DriveStage.Trusted },
        (DriveEvent.Accused, DriveStage.Unchecked or DriveStage.Trusted) =>
            this with { Stage = DriveStage.Suspected, Witness = witness },
        (DriveEvent.Outvoted, not DriveStage.Refused) => this with { Stage = DriveStage.Refused, Witness = witness },
        (DriveEvent.Cleared, DriveStage.Suspected or DriveStage.Refused) => new(DriveStage.Unchecked, IsComplete, Cleanup),

        (DriveEvent.PruningBegan, DriveStage.Suspected or DriveStage.Outdated) =>
            new(DriveStage.Outdated, IsComplete: false, AtLeastRelease),
        (DriveEvent.PruningEnded, DriveStage.Outdated) => new(DriveStage.Unchecked, IsComplete: false, AtMostRelease),

        // A rebuild that began before a finding has not removed the deleted values.
        (DriveEvent.Rebuilt, _) when !HasFinding && !IsComplete => this with { IsComplete = true },

        (DriveEvent.Accepted, _) when !IsVoting => new(DriveStage.Unchecked, IsComplete: true, DriveCleanup.Merge),
        (DriveEvent.Merged, _) when Cleanup == DriveCleanup.Merge => this with { Cleanup = DriveCleanup.Release },
        (DriveEvent.ShardRetained, _) when !IsRetaining => this with { Cleanup = DriveCleanup.Release },
        (DriveEvent.ShardsReleased, _) when Cleanup == DriveCleanup.Release && !HasFinding =>
            this with { Cleanup = DriveCleanup.None },
        _ => null,
    };
}
