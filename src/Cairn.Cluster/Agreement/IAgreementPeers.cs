namespace Cairn.Cluster.Agreement;

/// <summary>The nodes that take part in the agreement, including this one.</summary>
public interface IAgreementPeers
{
    /// <summary>Returns the nodes that vote on the successor of a document.</summary>
    /// <param name="document">
    /// For version 0, the result is the nodes that vote, or voted, on the first document, as far as this node knows
    /// them.
    /// </param>
    Electorate ElectorateOf(AgreedDocument document);

    /// <summary>Sends a request to one node. The call has its own timeout.</summary>
    /// <param name="voter">The name of the node.</param>
    /// <param name="request">The request. It may arrive late, twice, or never.</param>
    /// <param name="cancellationToken">Signals that the caller no longer needs the response.</param>
    /// <returns>The response, or null if there was none.</returns>
    ValueTask<AgreementReply?> AskAsync(string voter, AgreementRequest request, CancellationToken cancellationToken);
}
