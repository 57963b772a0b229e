namespace Cairn.Testing.Simulation.Sites;

/// <summary>A deliberate fault in every site, which the checks of a run have to find.</summary>
internal enum SiteMutation
{
    None,

    /// <summary>A removal is forgotten after a time, whether the other sites have it or not.</summary>
    GracePeriod,

    /// <summary>Writes wait for nobody, whatever the mode.</summary>
    NoVotes,

    /// <summary>What loses a conflict is not kept.</summary>
    DroppedLoser,

    /// <summary>A site forgets that removals were forgotten, and so cannot tell a site that was restored.</summary>
    TrustedBackup,

    /// <summary>What the log no longer has is not made up for by a comparison.</summary>
    NoComparison,
}
