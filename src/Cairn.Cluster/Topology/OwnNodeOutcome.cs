namespace Cairn.Cluster.Topology;

public enum OwnNodeOutcome
{
    Found,

    /// <summary>No node matches so far, and some names cannot be resolved yet. Try again later.</summary>
    NotYet,

    /// <summary>No node matches, or more than one does. The arguments must be changed.</summary>
    Refused,
}
