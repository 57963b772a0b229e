using Cairn.Cluster.Agreement;

namespace Cairn.Objects.Formation;

/// <summary>The plan of a re-formation, and what is needed to apply it if it is ready.</summary>
internal sealed record ReformDecision(ReformPlan Plan)
{
    /// <summary>The layout in which the lost drives are retired.</summary>
    public AgreedDocument Document { get; init; } = AgreedDocument.None;

    /// <summary>The nodes that must accept the document.</summary>
    public IReadOnlyList<ReformNode> Survivors { get; init; } = [];

    /// <summary>The nodes that receive the document as their first vote.</summary>
    public IReadOnlyList<ReformNode> Replacements { get; init; } = [];
}
