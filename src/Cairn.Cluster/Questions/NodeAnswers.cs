namespace Cairn.Cluster.Questions;

/// <summary>The outcome of a question. Each node that was asked is in one of the two lists; both are ordered by name.</summary>
/// <param name="Given">The nodes that answered, with their answers.</param>
/// <param name="Missing">The nodes that were silent, failed, or are too old.</param>
public sealed record NodeAnswers<T>(IReadOnlyList<(string Node, T Answer)> Given, IReadOnlyList<MissingNode> Missing)
{
    public IReadOnlyList<string> MissingNames => [.. Missing.Select(missing => missing.Node)];
}
