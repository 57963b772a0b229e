using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Agreement;

/// <summary>An acceptor's response to a request.</summary>
/// <param name="Vote">What the acceptor did.</param>
/// <param name="State">
/// The acceptor's state after the request. It is Empty if the acceptor is blank or belongs to another deployment.
/// </param>
public sealed record AgreementReply(AcceptorVote Vote, AcceptorState State)
{
    /// <summary>The ballot that a refused proposer must exceed.</summary>
    public Ballot Promised => State.Promised;
}
