namespace Cairn.Objects.Engine.Quorum;

/// <summary>A round that waits for drives. RoundWatch periodically notifies it of its age.</summary>
internal abstract class WatchedRound
{
    internal WatchedRound? Previous { get; set; }

    internal WatchedRound? Next { get; set; }

    internal bool IsWatched { get; set; }

    internal long WatchedSince { get; set; }

    /// <summary>
    /// Called about twice per straggler delay while the round is watched. It must be quick, and runs outside the lock
    /// of RoundWatch.
    /// </summary>
    public abstract void OnTime(TimeSpan age);
}
