using System.Runtime.CompilerServices;

namespace Cairn.TestSupport.Simulation;

/// <summary>The list of all cases that a checker tolerates or a workload avoids, each with its reason.</summary>
/// <remarks>
/// Purpose: an excuse can hide a defect. Its count shows whether it is outdated, or covers more than it should.
/// Concurrency: all worlds of a process share the counts. No world reads them, so they cannot change a run.
/// See: docs/internals/simulation.md.
/// </remarks>
internal sealed class Excuse
{
    private static readonly List<Excuse> All = [];

    private readonly string _name;
    private readonly string _reason;
    private long _count;

    private Excuse(string name, string reason)
    {
        _name = name;
        _reason = reason;
    }

    // Failures that a checker accepts.

    public static Excuse RequestFails { get; } = Add(
        "A request may lose its quorum or a race, unless the run has no faults and no shared keys.");

    public static Excuse StalledPut { get; } = Add(
        "A move can clear away a stalled put, whose outcome is then unknown. See the limits in commit-proof.md.");

    public static Excuse RequestInterrupted { get; } = Add(
        "A request that is killed, canceled or out of memory may or may not take effect.");

    public static Excuse DataUnavailable { get; } = Add(
        "A download or a copy may break off while faults keep too many shards out of reach.");

    public static Excuse DateAhead { get; } = Add(
        "A node whose clock is behind may reject a version from another store.");

    public static Excuse SetupRepeated { get; } = Add(
        "Background work can outbid the creation of the first bucket or document, which is then repeated.");

    public static Excuse StartFails { get; } = Add(
        "A node may fail to start on faulty drives. It must start after the faults.");

    public static Excuse LayoutRequestFails { get; } = Add(
        "A random layout change may be invalid, or meet a fault. Accepted changes must end.");

    public static Excuse ChangeLogUnavailable { get; } = Add(
        "The change log may be unreadable during faults. It must be complete afterward.");

    public static Excuse ChangeReportedAgain { get; } = Add(
        "After a fault, a value may be settled again, and the change log then repeats it.");

    public static Excuse ObjectExceedsFreeSpace { get; } = Add(
        "The safety model does not know the size of the next object, which may not fit.");

    public static Excuse ExpectedWarning { get; } = Add(
        "A node may log a warning about a failure or a restore that the scenario has injected.");

    public static Excuse DriveReadFails { get; } = Add(
        "A single drive may fail to read a shard in a run that injects I/O errors.");

    public static Excuse BallotBelowFloor { get; } = Add(
        "A drive may reject a ballot for a new register after it collected the tombstone of another.");

    public static Excuse SiteWriteFails { get; } = Add(
        "A site may reject a write during faults, or because of its condition or bucket.");

    public static Excuse TableRequestFails { get; } = Add(
        "A table request may fail because of a race, a killed node or a failing store.");

    public static Excuse JobRetries { get; } = Add(
        "A job may lack a quorum during a recovery. It tries again, and the run fails if it never succeeds.");

    // States that a checker accepts at the end of a run.

    public static Excuse UncommittedValue { get; } = Add(
        "A value that no drive has committed may never have been chosen, so it need not be re-encoded.");

    public static Excuse CommitMissed { get; } = Add(
        "A drive whose commit failed still holds the value, under the ballot that others have committed.");

    public static Excuse PartWithoutUpload { get; } = Add(
        "Nothing can use a part whose upload has ended, and the next sweep removes it.");

    public static Excuse ExtraParity { get; } = Add(
        "A piece may have more parity than the code, because writes add parity while drives are offline.");

    public static Excuse DriveHasLeft { get; } = Add(
        "Nothing heals or cleans a drive that has left the layout.");

    public static Excuse ReadOutlastsStop { get; } = Add(
        "A stop does not wait for an abandoned read, which may hang. The read must close its file when it ends.");

    // Checks that are skipped.

    public static Excuse FlippedBits { get; } = Add(
        "Only a scrub finds flipped bits, so health and the reads with missing drives are not checked.");

    public static Excuse OrphansBeforeRebuild { get; } = Add(
        "A drive keeps its orphans until it is rebuilt, so an unhealthy store is not searched for them.");

    public static Excuse OrphansAfterUncleanStop { get; } = Add(
        "A drive that has not recorded a clean stop removes its orphans at the next start.");

    public static Excuse ClockJumps { get; } = Add(
        "A fast clock delays the cleanup of interrupted writes, so reads with missing nodes are skipped.");

    public static Excuse VersionsSpanPages { get; } = Add(
        "Versions that span pages are read at different times, so they are not compared as a set.");

    public static Excuse VersionIdUnknown { get; } = Add(
        "A version whose ID no client has learned cannot be recognized in a listing.");

    public static Excuse VersionOrderUnknown { get; } = Add(
        "Clocks alone order a version that is imported, is unacknowledged, or follows a removed one.");

    public static Excuse LateFollower { get; } = Add(
        "A follower that starts late is checked only for the versions that change after its start.");

    public static Excuse NoMarginClaimed { get; } = Add(
        "If the safety model claims no margin during a fault, there is no claim to test.");

    public static Excuse SiteLostItsVotes { get; } = Add(
        "A destroyed or restored site has forgotten its votes, so the order of writes is not checked.");

    public static Excuse LossDuringStall { get; } = Add(
        "A loss during a long stall can leave an interrupted overwrite unreadable, but its predecessor must survive.");

    public static Excuse RotBeforeCommit { get; } = Add(
        "A commit does not read its value, so it drops the previous one even if the new shards have just rotted.");

    // Situations that a workload avoids.

    public static Excuse LossExceedsBudget { get; } = Add(
        "No more drives are destroyed than a write that was just acknowledged can survive.");

    public static Excuse SnapshotTooRecent { get; } = Add(
        "The store cannot detect the restore of a snapshot before other drives have a newer mark.");

    public static Excuse WritesStillInFlight { get; } = Add(
        "The safety model does not cover writes in flight, so a claim waits for those that were held up.");

    public static Excuse UnsentSiteWrites { get; } = Add(
        "A site loses its unsent writes in async mode or in a restore, so it sends them first.");

    public static Excuse EmptyDriveNeedsRestart { get; } = Add(
        "An empty drive that was absent at startup gets its place only when its node is restarted.");

    /// <summary>Writes one line for each excuse, including those that this process has not used.</summary>
    public static void WriteCounts(TextWriter output)
    {
        foreach (Excuse excuse in All)
        {
            output.WriteLine($"Excused: {Interlocked.Read(ref excuse._count),7} {excuse._name}: {excuse._reason}");
        }
    }

    public void Use() => Interlocked.Increment(ref _count);

    /// <summary>Returns the condition, and counts a use if it is true.</summary>
    public bool UseIf(bool applies)
    {
        if (applies)
        {
            Use();
        }

        return applies;
    }

    private static Excuse Add(string reason, [CallerMemberName] string name = "")
    {
        Excuse excuse = new(name, reason);
        All.Add(excuse);
        return excuse;
    }
}
