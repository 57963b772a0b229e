using System.Collections.Concurrent;
using Cairn.Cluster.Transport;
using Cairn.Primitives.Codecs;

namespace Cairn.Cluster.Questions;

/// <summary>
/// Responds to a question. The handler starts on the thread that reads the link, so it must pass slow work to another
/// thread.
/// </summary>
/// <param name="request">The request. Its memory is valid until the handler completes.</param>
/// <param name="cancellationToken">Signals that the requesting node has stopped waiting.</param>
/// <returns>
/// The response, at most <see cref="ClusterQuestions.MaxAnswerBytes"/> bytes. If it is longer, the node is listed as
/// missing.
/// </returns>
public delegate ValueTask<byte[]> QuestionHandler(ReadOnlyMemory<byte> request, CancellationToken cancellationToken);

/// <summary>Sends a named request (a question) to all nodes, and responds to theirs.</summary>
/// <remarks>
/// Purpose: upper layers can collect information from each node, such as its log or settings, without their own
/// service.
/// Failure: a node that does not respond in time is listed as missing. No request is sent twice.
/// Concurrency: thread-safe.
/// See: docs/formats/wire.md.
/// </remarks>
/// <param name="node">This node's name in the layout.</param>
/// <param name="time">Measures the timeout.</param>
public sealed class ClusterQuestions(string node, TimeProvider time) : INodeService
{
    /// <summary>
    /// Half of the largest frame. Responses share their connection with drive calls, so most should be much shorter.
    /// </summary>
    public const int MaxAnswerBytes = Frame.MaxPayload / 2;

    private const byte Ask = 1;
    private const int MaxTopicBytes = 64;

    private readonly ConcurrentDictionary<string, QuestionHandler> _handlers = new(StringComparer.Ordinal);

    public byte Number => ServiceNumbers.Questions;

    public string OwnNode => node;

    /// <summary>Returns the links to all other nodes. A single node has none.</summary>
    public Func<IEnumerable<(string Node, NodeLink Link)>> Others { private get; set; } = static () => [];

    /// <summary>The names of all nodes that a question goes to.</summary>
    public IReadOnlyList<string> Nodes => [.. Others().Select(other => other.Node).Append(node).Order(StringComparer.Ordinal)];

    /// <summary>Returns the other nodes that are connected.</summary>
    public IEnumerable<string> GetConnected() =>
        Others().Where(other => other.Link.IsConnected).Select(other => other.Node);

    /// <summary>Returns the other nodes that run a release that is too old to connect to.</summary>
    public IEnumerable<string> GetUnsupported() =>
        Others().Where(other => other.Link.IsPeerUnsupported).Select(other => other.Node);

    /// <summary>Returns the other nodes to which at least one lane of the link is down.</summary>
    public IEnumerable<string> GetDisconnected() => Others().Where(other => !other.Link.IsFullyConnected).Select(other => other.Node);

    /// <summary>
    /// Registers this node's handler for a topic. Topics are part of the wire protocol, so never rename one.
    /// </summary>
    public void Answer(string topic, QuestionHandler handler) => _handlers[topic] = handler;

    /// <summary>Asks all nodes at once, this one included.</summary>
    /// <param name="topic">Selects the handler on each node.</param>
    /// <param name="request">The request, which is the same for all nodes.</param>
    /// <param name="limit">How long to wait for responses.</param>
    /// <param name="onlyNode">The only node to ask, or null to ask all nodes.</param>
    /// <param name="cancellationToken">After cancellation, nodes may still have handled the question.</param>
    public async Task<NodeAnswers<byte[]>> AskAsync(
        string topic, ReadOnlyMemory<byte> request, TimeSpan limit, string? onlyNode, CancellationToken cancellationToken)
    {
        using CancellationTokenSource deadline = new(limit, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        (string Node, NodeLink? Link)[] nodes = [.. Others(), (node, null)];
        Outcome[] outcomes = await Task.WhenAll(nodes
            .Where(asked => onlyNode is null || asked.Node == onlyNode)
            .OrderBy(asked => asked.Node, StringComparer.Ordinal)
            .Select(asked => AskOneAsync(asked.Node, asked.Link, topic, request, either.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        return new NodeAnswers<byte[]>(
            [.. outcomes.Where(one => one.Status == CallStatus.Ok).Select(one => (one.Node, one.Answer))],
            [.. outcomes.Where(one => one.Status != CallStatus.Ok).Select(one => new MissingNode(one.Node, one.IsUnknown))]);
    }

    public IServiceSession Open(IServicePeer peer) => new Session(this);

    /// <summary>Creates the frame of a question. The caller appends a request of the given size.</summary>
    internal static Frame CreateRequest(string topic, int sizeBytes)
    {
        Frame frame = Frame.To(ServiceNumbers.Questions, Ask, 1 + topic.Length + sizeBytes);
        new ByteWriter(frame).Text(topic);
        return frame;
    }

    /// <summary>Returns the link to another node, or null if there is no such node.</summary>
    internal NodeLink? FindLink(string name) => Others().FirstOrDefault(other => other.Node == name).Link;

    private async Task<Outcome> AskOneAsync(
        string name, NodeLink? link, string topic, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        try
        {
            if (link is null)
            {
                return await AnswerAsync(topic, request, cancellationToken).WaitAsync(cancellationToken);
            }

            Frame frame = CreateRequest(topic, request.Length);
            new ByteWriter(frame).Raw(request.Span);
            using CallReply reply = await link.CallAsync(frame, cancellationToken);
            return new Outcome(name, reply.Status, reply.Payload.ToArray());
        }
        catch (OperationCanceledException)
        {
            return new Outcome(name, CallStatus.Lost, []);
        }
    }

    private async Task<Outcome> AnswerAsync(string topic, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        if (!_handlers.TryGetValue(topic, out QuestionHandler? handler))
        {
            // A node that has no handlers at all is still starting. It must not be mistaken for a node of an older
            // release.
            return new Outcome(node, _handlers.IsEmpty ? CallStatus.Busy : CallStatus.Unknown, []);
        }

        byte[] answer = await handler(request, cancellationToken);
        return answer.Length <= MaxAnswerBytes ? new Outcome(node, CallStatus.Ok, answer) : new Outcome(node, CallStatus.Failed, []);
    }

    private sealed record Outcome(string Node, CallStatus Status, byte[] Answer)
    {
        public bool IsUnknown => Status == CallStatus.Unknown;
    }

    private sealed class Session(ClusterQuestions questions) : IServiceSession
    {
        public async ValueTask<CallReply> CallAsync(byte operation, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
        {
            if (operation != Ask)
            {
                return CallReply.Of(CallStatus.Unknown);
            }

            ByteReader reader = MessageFormat.Reader(request);
            Outcome outcome = await questions.AnswerAsync(reader.Text(MaxTopicBytes), reader.Rest(), cancellationToken);
            if (outcome.Status != CallStatus.Ok)
            {
                return CallReply.Of(outcome.Status);
            }

            Frame frame = Frame.Rent(FrameKind.Response, outcome.Answer.Length);
            new ByteWriter(frame).Raw(outcome.Answer);
            return CallReply.Of(frame);
        }

        public void Receive(byte operation, ReadOnlyMemory<byte> message)
        {
            // This service has no one-way messages.
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
