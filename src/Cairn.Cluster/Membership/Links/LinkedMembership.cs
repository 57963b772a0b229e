using System.Collections.Concurrent;
using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Membership.Links;

/// <summary>
/// Runs membership over the links between nodes: sends and receives its messages, and passes hints in both directions.
/// </summary>
/// <remarks>
/// When a link breaks, membership probes the node at once. When a message arrives from a node to which this node has no
/// connection, the link reconnects at once. Links authenticate their peers, so no message from outside the cluster gets
/// here.
/// Concurrency: bind the agent before anything starts. After that the class is thread-safe, and links may be added at
/// any time.
/// </remarks>
public sealed class LinkedMembership : IMembershipLink, INodeService
{
    // The service has one operation.
    private const byte Message = 1;

    private readonly ConcurrentDictionary<string, LinkState> _byAddress = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, LinkState> _byName = new(StringComparer.Ordinal);
    private MembershipAgent? _agent;

    public byte Number => ServiceNumbers.Membership;

    /// <summary>Sets the agent that receives the messages. Call it once.</summary>
    public void Bind(MembershipAgent agent) => _agent = agent;

    /// <summary>Adds the link to another node. The caller still owns the link.</summary>
    /// <param name="name">The name in the other node's identity.</param>
    /// <param name="link">The link. Its address, as text, is the member's address.</param>
    public void Add(string name, NodeLink link)
    {
        ArgumentNullException.ThrowIfNull(link);
        var state = new LinkState(link);
        _byAddress[link.Address.ToString()] = state;
        _byName[name] = state;
        link.Changed += _ => NoteChange(state);
    }

    /// <inheritdoc/>
    public void Send(string address, ReadOnlyMemory<byte> message)
    {
        if (!_byAddress.TryGetValue(address, out LinkState? state))
        {
            return;
        }

        Frame frame = Frame.To(ServiceNumbers.Membership, Message, message.Length);
        message.Span.CopyTo(frame.Reserve(message.Length).Span);
        frame.Advance(message.Length);
        state.Link.TryPost(frame);
    }

    /// <inheritdoc/>
    public IServiceSession Open(IServicePeer peer)
    {
        ArgumentNullException.ThrowIfNull(peer);
        return new Session(this, _byName.GetValueOrDefault(peer.Identity.Name));
    }

    // The event is raised for each lane of a link and for each failed attempt to connect. Only the change from
    // connected to disconnected is a reason to probe.
    private void NoteChange(LinkState state)
    {
        bool isConnected = state.Link.IsConnected;
        if (state.Exchange(isConnected) && !isConnected)
        {
            _agent?.Doubt(state.Link.Address.ToString());
        }
    }

    private sealed class LinkState(NodeLink link)
    {
        private int _wasConnected;

        public NodeLink Link => link;

        /// <returns>The previous value.</returns>
        public bool Exchange(bool isConnected) => Interlocked.Exchange(ref _wasConnected, isConnected ? 1 : 0) == 1;
    }

    private sealed class Session(LinkedMembership owner, LinkState? sender) : IServiceSession
    {
        public ValueTask<CallReply> CallAsync(
            byte operation, ReadOnlyMemory<byte> request, CancellationToken cancellationToken) =>
            throw new MessageFormatException("The membership service accepts one-way messages only.");

        public void Receive(byte operation, ReadOnlyMemory<byte> message)
        {
            if (operation != Message)
            {
                throw new MessageFormatException($"The membership service has no operation {operation}.");
            }

            if (sender is { Link.IsConnected: false })
            {
                sender.Link.Hurry();
            }

            owner._agent?.Receive(message.Span);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
