namespace Cairn.Server.Conversion.Nodes;

/// <summary>The outcome of asking one node for its report.</summary>
/// <param name="Node">The node's host and API port.</param>
/// <param name="Report">Null if the node is unreachable or takes no part in a conversion.</param>
internal sealed record NodeResponse(string Node, NodeReport? Report)
{
    /// <summary>Whether the node runs without the conversion service.</summary>
    public bool IsOrdinary { get; init; }

    /// <summary>Why the node cannot be reached, if the link knows it.</summary>
    public string? Problem { get; init; }
}
