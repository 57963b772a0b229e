namespace Cairn.Cluster.Questions;

/// <summary>
/// The outcome of a question. Each node that was asked is in one of the two lists, which are sorted by name.
/// </summary>
/// <param name="Given">The nodes that responded, with their responses.</param>
/// <param name="Missing">The nodes that did not respond, failed, or run a release that is too old.</param>
public sealed record NodeAnswers<T>(IReadOnlyList<(string Node, T Answer)> Given, IReadOnlyList<MissingNode> Missing)
{
    public IReadOnlyList<string> MissingNames => [.. Missing.Select(missing => missing.Node)];
}
