namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>A deliberate fault in every site, which the checks of a run have to find.</summary>
internal enum SiteMutation
{
    None,

    /// <summary>A removal is forgotten after a time, whether the other sites have it or not.</summary>
    GracePeriod,

    /// <summary>Writes wait for nobody, whatever the mode.</summary>
    NoVotes,

    /// <summary>A write asks the other sites first, but is answered before they hold it.</summary>
    EarlyAnswer,

    /// <summary>A write is shown at its own site before the others keep it.</summary>
    CommitFirst,

    /// <summary>Sites vote for a conditional write although they keep a rival.</summary>
    BlindVotes,

    /// <summary>A client is told that nothing happened where the outcome is unknown.</summary>
    TimeoutIsFailure,

    /// <summary>What loses a conflict is not kept.</summary>
    DroppedLoser,

    /// <summary>A site forgets that removals were forgotten, and so cannot tell a site that was restored.</summary>
    TrustedBackup,

    /// <summary>What the log no longer has is not made up for by a comparison.</summary>
    NoComparison,

    /// <summary>A site's stored place in another site's log is ahead of what it has merged.</summary>
    EarlyCheckpoint,

    /// <summary>A change is noted for the log a second after it was committed, not with it.</summary>
    LateNotes,

    /// <summary>The log takes the notes of the first drive, and counts the others as done.</summary>
    OneDrive,

    /// <summary>Lifecycle does not wait for the changes of other sites.</summary>
    NoLifecycleWait,

    /// <summary>A purge wins against every lock.</summary>
    NoLockRanks,
}
