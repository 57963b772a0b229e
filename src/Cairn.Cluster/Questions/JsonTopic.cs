using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Questions;

/// <summary>
/// A topic whose requests and responses are JSON documents. A release may add fields, but must never rename one.
/// </summary>
/// <param name="name">The name of the topic. It is part of the wire protocol, so never rename it.</param>
/// <param name="types">
/// Returns the JSON metadata. It is called for each question, so that building the metadata does not delay the node's
/// start.
/// </param>
public sealed class JsonTopic<TRequest, TAnswer>(string name, Func<(JsonTypeInfo<TRequest> Request, JsonTypeInfo<TAnswer> Answer)> types)
    where TRequest : class
    where TAnswer : class
{
    /// <summary>
    /// Registers this node's handler for the topic. The rules of <see cref="QuestionHandler"/> apply.
    /// </summary>
    public void Answer(ClusterQuestions questions, Func<TRequest, CancellationToken, ValueTask<TAnswer>> handler)
    {
        ArgumentNullException.ThrowIfNull(questions);
        questions.Answer(name, async (bytes, cancellationToken) =>
        {
            TRequest request = TryRead(bytes, types().Request) ?? throw new MessageFormatException($"The request for {name} is damaged.");
            return JsonSerializer.SerializeToUtf8Bytes(await handler(request, cancellationToken), types().Answer);
        });
    }

    /// <summary>
    /// Works like <see cref="ClusterQuestions.AskAsync"/>. A node whose response cannot be parsed is listed as missing.
    /// </summary>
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
