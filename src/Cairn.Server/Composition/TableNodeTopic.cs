using System.Text;
using Cairn.Cluster.Questions;

namespace Cairn.Server.Composition;

/// <summary>Lets the nodes of a store ask each other which of them serve tables.</summary>
internal sealed class TableNodeTopic(ClusterQuestions questions)
{
    /// <summary>This name is on the wire. The request is empty, and the response is the node's ID in UTF-8.</summary>
    private const string Name = "table-node";

    /// <summary>A late response does no harm, because a node counts as stopped only after it has missed three questions.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns the IDs of the nodes that respond. This node responds from its own first question on.</summary>
    public async Task<IEnumerable<string>> AskAsync(string ownId, CancellationToken cancellationToken)
    {
        questions.Answer(Name, (_, _) => ValueTask.FromResult(Encoding.UTF8.GetBytes(ownId)));
        NodeAnswers<byte[]> answers = await questions.AskAsync(Name, default, Timeout, onlyNode: null, cancellationToken);
        return answers.Given.Select(given => Encoding.UTF8.GetString(given.Answer));
    }
}
