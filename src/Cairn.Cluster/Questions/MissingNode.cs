namespace Cairn.Cluster.Questions;

/// <summary>A node that did not respond to a question.</summary>
/// <param name="Node">The node's name in the layout.</param>
/// <param name="IsOlder">The node runs, but its release does not know the topic.</param>
public sealed record MissingNode(string Node, bool IsOlder);
