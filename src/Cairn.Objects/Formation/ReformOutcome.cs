namespace Cairn.Objects.Formation;

/// <summary>The result of planning or applying a re-formation. The names are sent to nodes and scripts.</summary>
public enum ReformOutcome
{
    /// <summary>The voters have a majority.</summary>
    NotNeeded,

    /// <summary>The plan can be applied.</summary>
    Ready,

    /// <summary>The voters have a majority again.</summary>
    Done,

    /// <summary>Nodes that do not respond must be started first, with empty drives if theirs are lost.</summary>
    NeedsNodes,

    /// <summary>All nodes respond, but the lost drives cannot be rebuilt from the remaining ones.</summary>
    TooFewDrives,

    /// <summary>The message names another obstacle. It is safe to try again.</summary>
    Failed,
}
