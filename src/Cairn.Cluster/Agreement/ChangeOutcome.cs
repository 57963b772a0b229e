namespace Cairn.Cluster.Agreement;

/// <summary>Whether a change took effect.</summary>
public enum ChangeOutcome
{
    /// <summary>The change is agreed and is permanent.</summary>
    Changed,

    /// <summary>Another change came first. This one has not taken effect and never will.</summary>
    Superseded,

    /// <summary>
    /// The change may have taken effect, or may still do so. Either too few nodes responded, or later changes have made
    /// it impossible to tell whether this one was applied.
    /// </summary>
    Unknown,
}
