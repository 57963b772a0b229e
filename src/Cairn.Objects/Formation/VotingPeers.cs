using System.Collections.Concurrent;
using Cairn.Cluster.Agreement;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>The nodes that vote on the layout. The layout itself names them.</summary>
/// <remarks>
/// The arguments of this node may be older than the voters: who is not among them is connected to. Concurrency: any caller.
/// </remarks>
/// <param name="nodes">Those of the arguments, and others by their names.</param>
/// <param name="voters">As far as this node has heard, before it has read the layout.</param>
internal sealed class VotingPeers(IFormationNodes nodes, IReadOnlyList<string> voters) : IAgreementPeers
{
    private readonly Electorate _first = new(voters);
    private readonly ConcurrentDictionary<DriveId, string> _nodesOfRetired = new();
    private volatile Known? _known;

    public static Electorate ElectorateOf(StoreLayout layout) =>
        layout.FormerVoters.Count == 0 ? new(layout.Voters) : new(layout.Voters, layout.FormerVoters);

    /// <summary>Stops counting the votes of nodes that run with drives that this layout retires.</summary>
    public void NoteRetired(StoreLayout layout)
    {
        foreach (FormerDrive drive in layout.Former.Where(drive => drive.IsRetired))
        {
            _nodesOfRetired[drive.Id] = layout.Drives[drive.Index].Node;
        }
    }

    public Electorate ElectorateOf(AgreedDocument document)
    {
        if (document.Version == 0)
        {
            return _first;
        }

        // Asked for often, and the document is large.
        if (_known is not { } known || !known.Document.Equals(document))
        {
            StoreLayout layout = LayoutFormation.Decode(document);
            NoteRetired(layout);
            known = new Known(document, ElectorateOf(layout));
            _known = known;
        }

        return known.Electorate;
    }

    public async ValueTask<AgreementReply?> AskAsync(
        string voter, AgreementRequest request, CancellationToken cancellationToken)
    {
        if (nodes.Find(voter) is not { } node)
        {
            return null;
        }

        // A lost node has the name of its replacement, so only the drives show which of the two responds. The periodic
        // request for the version decides nothing, and skips this call.
        if (request.NeedsContent && _nodesOfRetired.Values.Contains(voter))
        {
            NodeDescription? description = await nodes.DescribeAsync(node, cancellationToken);
            if (description is null || description.Drives.Any(_nodesOfRetired.ContainsKey))
            {
                return null;
            }
        }

        return await nodes.AskAsync(node, request, cancellationToken);
    }

    private sealed record Known(AgreedDocument Document, Electorate Electorate);
}
