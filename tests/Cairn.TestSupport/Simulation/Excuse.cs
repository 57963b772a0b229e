using System.Runtime.CompilerServices;

namespace Cairn.TestSupport.Simulation;

/// <summary>The list of all cases that a checker tolerates or a workload avoids, with reasons and bounds.</summary>
/// <remarks>
/// Purpose: an excuse can hide a defect, so a run or a sweep fails if it uses one too often.
/// Concurrency: an excuse is immutable. Each use counts in the world whose code is running.
/// See: docs/internals/simulation.md, which says how the bounds are measured.
/// </remarks>
internal sealed class Excuse
{
    private static readonly List<Excuse> Declared = [];

    private Excuse(string name, int maxPerRun, double maxMean, string reason)
    {
        Name = name;
        MaxPerRun = maxPerRun;
        MaxMean = maxMean;
        Reason = reason;
    }

    public static IReadOnlyList<Excuse> All => Declared;

    // Failures that a checker accepts.

    public static Excuse RequestFails { get; } = Add(
        maxPerRun: 500, maxMean: 70,
        "A request may lose its quorum or a race, unless there is no fault and no rival.");

    public static Excuse DocumentRequestFails { get; } = Add(
        maxPerRun: 500, maxMean: 100,
        "A request for a document may lose its quorum or a race, except in the calm phase.");

    public static Excuse StalledPut { get; } = Add(
        maxPerRun: 100, maxMean: 10,
        "A move can clear away a stalled put, whose outcome is then unknown. See the limits in commit-proof.md.");

    public static Excuse RequestInterrupted { get; } = Add(
        maxPerRun: 200, maxMean: 35,
        "A request that is killed, canceled or out of memory may or may not take effect.");

    public static Excuse DataUnavailable { get; } = Add(
        maxPerRun: 20, maxMean: 0.3,
        "A download or a copy may break off while faults keep too many shards out of reach.");

    public static Excuse DateAhead { get; } = Add(
        maxPerRun: 10, maxMean: 0.4,
        "A node whose clock is behind may reject a version from another store.");

    public static Excuse SetupRepeated { get; } = Add(
        maxPerRun: 5, maxMean: 0.2,
        "Background work can outbid the creation of the first bucket or document, which is then repeated.");

    public static Excuse StartFails { get; } = Add(
        maxPerRun: 500, maxMean: 15,
        "A node may fail to start on faulty drives. It must start after the faults.");

    public static Excuse LayoutRequestFails { get; } = Add(
        maxPerRun: 60, maxMean: 3,
        "A random layout change may be invalid, or meet a fault. Accepted changes must end.");

    public static Excuse ChangeLogUnavailable { get; } = Add(
        maxPerRun: 120, maxMean: 10,
        "The change log may be unreadable during faults. It must be complete afterward.");

    public static Excuse ChangeReportedAgain { get; } = Add(
        maxPerRun: 50, maxMean: 1,
        "After a fault, a value may be settled again, and the change log then repeats it.");

    public static Excuse ObjectExceedsFreeSpace { get; } = Add(
        maxPerRun: 10, maxMean: 0.2,
        "The safety model does not know the size of the next object, which may not fit.");

    public static Excuse ExpectedWarning { get; } = Add(
        maxPerRun: 250, maxMean: 15,
        "A node may log a warning about a failure or a restore that the scenario has injected.");

    public static Excuse DriveCallFails { get; } = Add(
        maxPerRun: 200, maxMean: 8,
        "A single drive may fail a call after an I/O error, or lack a staged shard after a restart.");

    public static Excuse DriveCallInterrupted { get; } = Add(
        maxPerRun: 120, maxMean: 18,
        "A call to a single drive that is killed or canceled may or may not take effect.");

    public static Excuse BallotBelowFloor { get; } = Add(
        maxPerRun: 8, maxMean: 0.1,
        "A drive may reject a ballot for a new register after it collected the tombstone of another.");

    public static Excuse SiteWriteFails { get; } = Add(
        maxPerRun: 300, maxMean: 70,
        "A site may reject a write during faults, or because of its condition or bucket.");

    public static Excuse TableRequestFails { get; } = Add(
        maxPerRun: 300, maxMean: 75,
        "A table request may fail because of a race, a killed node or a failing store.");

    public static Excuse JobRetries { get; } = Add(
        maxPerRun: 100, maxMean: 1,
        "A job may lack a quorum during a recovery. It tries again, and the run fails if it never succeeds.");

    // States that a checker accepts at the end of a run.

    public static Excuse UncommittedValue { get; } = Add(
        maxPerRun: 20, maxMean: 0.5,
        "A value that no drive has committed may never have been chosen, so it need not be re-encoded.");

    public static Excuse CommitMissed { get; } = Add(
        maxPerRun: 20, maxMean: 0.5,
        "A drive whose commit failed still holds the value, under the ballot that others have committed.");

    public static Excuse PartWithoutUpload { get; } = Add(
        maxPerRun: 20, maxMean: 0.5,
        "Nothing can use a part whose upload has ended, and the next sweep removes it.");

    public static Excuse ExtraParity { get; } = Add(
        maxPerRun: 30, maxMean: 1.5,
        "A piece may have more parity than the code, because writes add parity while drives are offline.");

    public static Excuse DriveHasLeft { get; } = Add(
        maxPerRun: 100, maxMean: 2,
        "Nothing heals or cleans a drive that has left the layout.");

    public static Excuse ReadOutlastsStop { get; } = Add(
        maxPerRun: 8, maxMean: 0.2,
        "A stop does not wait for an abandoned read, which may hang. The read must close its file when it ends.");

    // Checks that are skipped.

    public static Excuse OrphansAfterUncleanStop { get; } = Add(
        maxPerRun: 1, maxMean: 0.9,
        "A drive that has not recorded a clean stop removes its orphans at the next start.");

    public static Excuse ClockJumps { get; } = Add(
        maxPerRun: 1, maxMean: 0.75,
        "A fast clock delays the cleanup of interrupted writes, so reads with missing nodes are skipped.");

    public static Excuse VersionsSpanPages { get; } = Add(
        maxPerRun: 500, maxMean: 20,
        "Versions that span pages are read at different times, so they are not compared as a set.");

    public static Excuse VersionIdUnknown { get; } = Add(
        maxPerRun: 200, maxMean: 30,
        "A version whose ID no client has learned cannot be recognized in a listing.");

    public static Excuse VersionOrderUnknown { get; } = Add(
        maxPerRun: 2_000, maxMean: 130,
        "Clocks alone order a version that is imported, is unacknowledged, or follows a removed one.");

    public static Excuse LateFollower { get; } = Add(
        maxPerRun: 2, maxMean: 1.8,
        "A follower that starts late is checked only for the versions that change after its start.");

    public static Excuse NoMarginClaimed { get; } = Add(
        maxPerRun: 6, maxMean: 1.5,
        "If the safety model claims no margin during a fault, there is no claim to test.");

    public static Excuse SiteLostItsVotes { get; } = Add(
        maxPerRun: 1, maxMean: 0.8,
        "A destroyed or restored site has forgotten its votes, so the order of writes is not checked.");

    public static Excuse LossDuringStall { get; } = Add(
        maxPerRun: 8, maxMean: 0.1,
        "A loss during a long stall can leave an interrupted overwrite unreadable, but its predecessor must survive.");

    public static Excuse RotBeforeCommit { get; } = Add(
        maxPerRun: 8, maxMean: 0.05,
        "A commit does not read its value, so it drops the previous one even if the new shards have just rotted.");

    public static Excuse OverwrittenOnDrainedDrive { get; } = Add(
        maxPerRun: 200, maxMean: 1,
        "An overwritten value is kept for a revert only if the drives in service can read it, which excludes drained ones.");

    // Situations that a workload avoids.

    public static Excuse LossExceedsBudget { get; } = Add(
        maxPerRun: 200, maxMean: 12,
        "No more drives are destroyed than a write that was just acknowledged can survive.");

    public static Excuse SnapshotTooRecent { get; } = Add(
        maxPerRun: 200, maxMean: 15,
        "The store cannot detect the restore of a snapshot before other drives have a newer mark.");

    public static Excuse WritesStillInFlight { get; } = Add(
        maxPerRun: 3, maxMean: 1.6,
        "The safety model does not cover writes in flight, so a claim waits for those that were held up.");

    public static Excuse UnsentSiteWrites { get; } = Add(
        maxPerRun: 1, maxMean: 0.9,
        "A site loses its unsent writes in async mode or in a restore, so it sends them first.");

    public static Excuse EmptyDriveNeedsRestart { get; } = Add(
        maxPerRun: 5, maxMean: 0.2,
        "An empty drive that was absent at startup gets its place only when its node is restarted.");

    public string Name { get; }

    /// <summary>The most uses that one run may have.</summary>
    public int MaxPerRun { get; }

    /// <summary>The highest average of uses per run that a long sweep may have.</summary>
    public double MaxMean { get; }

    public string Reason { get; }

    /// <summary>Returns the most uses that a sweep may have. It allows for one extreme run among the others.</summary>
    public long ComputeSweepBound(long runs) => MaxPerRun + (long)(MaxMean * runs);

    /// <exception cref="SimulationFailure">The run is in a calm phase.</exception>
    public void Use()
    {
        if (SynchronizationContext.Current is not SimProcess process)
        {
            throw new InvalidOperationException($"The excuse {Name} is used outside a world.");
        }

        process.World.Excuses.Count(this);
    }

    /// <summary>Returns the condition, and counts a use if it is true.</summary>
    public bool UseIf(bool applies)
    {
        if (applies)
        {
            Use();
        }

        return applies;
    }

    private static Excuse Add(int maxPerRun, double maxMean, string reason, [CallerMemberName] string name = "")
    {
        Excuse excuse = new(name, maxPerRun, maxMean, reason);
        Declared.Add(excuse);
        return excuse;
    }
}
