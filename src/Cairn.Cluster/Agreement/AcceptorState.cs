using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Agreement;

/// <summary>A node's durable vote: its promise and the last document it accepted.</summary>
/// <param name="Promised">The acceptor accepts no request with a lower ballot than this one.</param>
/// <param name="Accepted">The ballot under which Document was accepted, or Zero if no document was accepted.</param>
/// <param name="Document">The last accepted document. A majority may not have agreed on it.</param>
public sealed record AcceptorState(Ballot Promised, Ballot Accepted, AgreedDocument Document)
{
    public static AcceptorState Empty { get; } = new(Ballot.Zero, Ballot.Zero, AgreedDocument.None);
}
