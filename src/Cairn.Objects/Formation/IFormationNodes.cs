using Cairn.Cluster.Agreement;
using Cairn.Objects.Layout;
using Cairn.Primitives.Remedies;

namespace Cairn.Objects.Formation;

/// <summary>The nodes of a store that is being formed or found again.</summary>
public interface IFormationNodes
{
    /// <summary>How many there are.</summary>
    int Count { get; }

    /// <summary>This node's number.</summary>
    int Self { get; }

    /// <summary>What the arguments, or the layout, call the nodes, by number. Grows, and never changes otherwise.</summary>
    IReadOnlyList<string> Names { get; }

    /// <summary>The number of a node by its name. One that this node has no link to is connected to.</summary>
    /// <returns>Null when the name does not say where it is.</returns>
    int? Find(string name);

    /// <summary>Asks a node for its vote; this one too. Gives up on its own after a while.</summary>
    /// <param name="node">From 0.</param>
    /// <param name="request">May arrive late, twice, or never.</param>
    /// <param name="cancellationToken">The answer is of no use any more.</param>
    /// <returns>Null when there was no answer.</returns>
    ValueTask<AgreementReply?> AskAsync(int node, AgreementRequest request, CancellationToken cancellationToken);

    /// <summary>Checks whether this node, which is starting, has run in another copy of the store.</summary>
    /// <param name="responding">The nodes that respond, including this one.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <returns>Null if the node may continue. Otherwise, the text after "waiting for ", and its remedy.</returns>
    ValueTask<(string What, Remedy? Remedy)?> CheckCopyAsync(int[] responding, CancellationToken cancellationToken) =>
        default;

    /// <summary>Asks a node what it is; this one too.</summary>
    /// <returns>Null when there was no answer.</returns>
    ValueTask<NodeDescription?> DescribeAsync(int node, CancellationToken cancellationToken);

    /// <summary>Asks a node who votes on the layout; this one too.</summary>
    /// <returns>Empty when it knows of no store, or does not answer.</returns>
    ValueTask<IReadOnlyList<string>> GetVotersAsync(int node, CancellationToken cancellationToken);

    /// <summary>Tells a node, or this one, that this one has drives which would like to be part of the store.</summary>
    ValueTask IntroduceAsync(int node, CancellationToken cancellationToken);

    /// <summary>Asks a node how far it has come with the layout; this one too.</summary>
    /// <param name="node">Which.</param>
    /// <param name="epoch">The newest that is known here: a node that is behind looks for it at once.</param>
    /// <param name="cancellationToken">The answer is of no use any more.</param>
    /// <returns>Null when there was no answer, or it does not serve yet.</returns>
    ValueTask<NodeStanding?> GetStandingAsync(int node, long epoch, CancellationToken cancellationToken);
}
