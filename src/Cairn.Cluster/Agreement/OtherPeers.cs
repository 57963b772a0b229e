namespace Cairn.Cluster.Agreement;

/// <summary>
/// A view of all nodes in which this node never responds, so that a majority must be found among the others.
/// </summary>
internal sealed class OtherPeers(IAgreementPeers peers, string self) : IAgreementPeers
{
    /// <summary>The other voters that this node knows of.</summary>
    public IEnumerable<string> Others => ElectorateOf(AgreedDocument.None).Voters.Where(voter => voter != self);

    public Electorate ElectorateOf(AgreedDocument document) => peers.ElectorateOf(document);

    public ValueTask<AgreementReply?> AskAsync(string voter, AgreementRequest request, CancellationToken cancellationToken) =>
        voter == self ? ValueTask.FromResult<AgreementReply?>(null) : peers.AskAsync(voter, request, cancellationToken);
}
