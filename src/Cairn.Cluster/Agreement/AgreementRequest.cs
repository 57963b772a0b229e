using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Agreement;

/// <summary>Asks an acceptor to make a promise or, if the request has a document, to accept that document.</summary>
/// <param name="Deployment">
/// The deployment of the requesting node, or the default value if the node does not know it yet.
/// </param>
/// <param name="Ballot">The proposer's ballot for this round.</param>
/// <param name="Document">The document to accept, or null in the first phase, which asks for a promise.</param>
public sealed record AgreementRequest(DeploymentId Deployment, Ballot Ballot, AgreedDocument? Document = null)
{
    /// <summary>False if the caller needs only the version of the document. The reply may then omit the document's content.</summary>
    public bool NeedsContent { get; init; } = true;

    /// <summary>
    /// Creates a request that only reads. Every voting acceptor refuses it and responds with its state.
    /// </summary>
    public static AgreementRequest Peek(DeploymentId deployment) => new(deployment, Ballot.Zero);
}
