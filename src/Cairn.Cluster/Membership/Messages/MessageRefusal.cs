namespace Cairn.Cluster.Membership.Messages;

/// <summary>Why a message had no effect.</summary>
internal enum MessageRefusal
{
    None,
    Oversized,

    /// <summary>The message has a format that is too old or too new for this release.</summary>
    Version,
    Malformed,
    ForeignCluster,

    /// <summary>The message is for another node, perhaps one that had this address before.</summary>
    Misdirected,

    /// <summary>The message is a response that nothing is waiting for: it is late, duplicated or fabricated.</summary>
    Unsolicited,

    /// <summary>This node has reached its limit of members or of ping requests.</summary>
    OverLimit,
}
