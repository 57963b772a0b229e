using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Objects.Safety;

namespace Cairn.Admin.Status;

/// <summary>Everything that the verdict is computed from.</summary>
/// <param name="Safety">What the drives allow.</param>
/// <param name="Nodes">What each node reports about itself.</param>
/// <param name="Members">The nodes as the membership knows them.</param>
internal sealed record VerdictFacts(StoreSafety Safety, NodeAnswers<NodeAdvice> Nodes, IReadOnlyList<NodeStatus> Members)
{
    /// <summary>The problems of the whole store that no single node reports, such as a failing backup.</summary>
    public IReadOnlyList<Advice> StoreAdvice { get; init; } = [];

    /// <summary>The nodes whose release is too old to connect to.</summary>
    public IReadOnlyList<string> UnsupportedNodes { get; init; } = [];

    /// <summary>Null if the status of the scheduled backup could not be read.</summary>
    public BackupReport? Backup { get; init; }
}
