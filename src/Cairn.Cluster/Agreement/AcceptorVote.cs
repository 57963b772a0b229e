namespace Cairn.Cluster.Agreement;

/// <summary>What an acceptor did with a request.</summary>
public enum AcceptorVote : byte
{
    /// <summary>The acceptor has already promised this ballot or a higher one. Nothing changed.</summary>
    Refused,

    /// <summary>The acceptor made the promise or accepted the document.</summary>
    Granted,

    /// <summary>
    /// The node's drives are new. It may have voted before and lost that vote, so it does not vote yet.
    /// </summary>
    Blank,

    /// <summary>The acceptor belongs to another deployment.</summary>
    Stranger,
}
