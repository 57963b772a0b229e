namespace Cairn.Objects.Engine.Quorum;

/// <summary>
/// Why a drive is quarantined ("aside"). A quarantined drive is asked only if the other drives are too few.
/// </summary>
public enum AsideReason
{
    /// <summary>The drive is not quarantined.</summary>
    None,

    /// <summary>The drive's node is unresponsive or is about to shut down.</summary>
    Node,

    /// <summary>A call to the drive got no response before its deadline.</summary>
    Silent,

    /// <summary>The drive made no progress for a while, or hardly any, although the other drives did.</summary>
    Lagging,

    /// <summary>
    /// The quarantine has expired and the drive is asked again, but it has not yet responded in time.
    /// </summary>
    OnTrial,
}
