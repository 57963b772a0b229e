namespace Cairn.Drives;

/// <summary>The current state of a drive, which determines what it can be used for.</summary>
public enum DriveState
{
    /// <summary>The drive serves requests and counts toward quorums.</summary>
    Online,

    /// <summary>
    /// The drive was empty when it took its position. It stores and serves what it receives, but it lacks the promises
    /// of its predecessor, so it does not count toward any quorum until it is rebuilt.
    /// </summary>
    Recovering,

    /// <summary>The drive is absent or unreachable.</summary>
    Offline,

    /// <summary>The drive refuses writes because an fsync failed.</summary>
    Poisoned,
}
