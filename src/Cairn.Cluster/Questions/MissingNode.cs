namespace Cairn.Cluster.Questions;

/// <summary>A node that gave no answer to a question.</summary>
/// <param name="Node">What the layout calls it.</param>
/// <param name="IsOlder">The node runs, but its release does not know the topic.</param>
public sealed record MissingNode(string Node, bool IsOlder);
