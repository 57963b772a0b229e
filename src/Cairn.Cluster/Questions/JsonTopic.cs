using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Questions;

/// <summary>A topic whose requests and answers are JSON documents. Releases may add fields, and never rename one.</summary>
/// <param name="name">On the wire: never rename.</param>
/// <param name="types">Called for each question, so that the start of a node does not pay for building them.</param>
public sealed class JsonTopic<TRequest, TAnswer>(string name, Func<(JsonTypeInfo<TRequest> Request, JsonTypeInfo<TAnswer> Answer)> types)
    where TRequest : class
    where TAnswer : class
{
    /// <summary>Has this node answer the topic. The rules of <see cref="QuestionHandler"/> hold.</summary>
    public void Answer(ClusterQuestions questions, Func<TRequest, CancellationToken, ValueTask<TAnswer>> handler)
    {
        ArgumentNullException.ThrowIfNull(questions);
        questions.Answer(name, async (bytes, cancellationToken) =>
        {
            TRequest request = TryRead(bytes, types().Request) ?? throw new MessageFormatException($"The request for {name} is damaged.");
            return JsonSerializer.SerializeToUtf8Bytes(await handler(request, cancellationToken), types().Answer);
        });
    }

    /// <summary>As <see cref="ClusterQuestions.AskAsync"/>. A node whose answer cannot be read is missing.</summary>
    public async Task<NodeAnswers<TAnswer>> AskAsync(
        ClusterQuestions questions, TRequest request, TimeSpan limit, string? onlyNode, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(questions);
        NodeAnswers<byte[]> answers = await questions.AskAsync(
            name, JsonSerializer.SerializeToUtf8Bytes(request, types().Request), limit, onlyNode, cancellationToken);
        List<(string, TAnswer)> given = [];
        List<MissingNode> missing = [.. answers.Missing];
        foreach ((string node, byte[] bytes) in answers.Given)
        {
            if (TryRead(bytes, types().Answer) is { } answer)
            {
                given.Add((node, answer));
            }
            else
            {
                missing.Add(new MissingNode(node, IsOlder: false));
            }
        }

        return new NodeAnswers<TAnswer>(given, [.. missing.OrderBy(node => node.Node, StringComparer.Ordinal)]);
    }

    private static T? TryRead<T>(ReadOnlyMemory<byte> bytes, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(bytes.Span, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
