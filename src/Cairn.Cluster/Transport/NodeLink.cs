namespace Cairn.Cluster.Transport;

/// <summary>
/// The channel to one other node. It carries calls, their responses, and one-way messages in both directions.
/// </summary>
/// <remarks>
/// Purpose: all requests from this node to another node go through one link, which reconnects by itself.
/// Failure: without a connection, a call ends at once with the status Lost. Nothing is queued for later, and nothing is
/// sent twice.
/// Concurrency: thread-safe.
/// </remarks>
public sealed class NodeLink : IAsyncDisposable
{
    private readonly LaneKeeper[] _lanes;
    private readonly TransportParts _parts;
    private readonly Lock _gate = new();
    private readonly Dictionary<byte, MessageHandler> _handlers = [];
    private int _isDisposed;

    public NodeLink(NodeAddress address, INodeTransport transport, TransportParts parts)
    {
        ArgumentNullException.ThrowIfNull(transport);
        ArgumentNullException.ThrowIfNull(parts);
        Address = address;
        _parts = parts;
        _lanes = [.. Enum.GetValues<LinkLane>().Select(lane => new LaneKeeper(this, lane, transport, parts))];
    }

    /// <summary>
    /// Raised when a lane connects, disconnects or fails to connect, so IsConnected or Problem may have changed. The
    /// handler must return immediately.
    /// </summary>
    public event Action<NodeLink>? Changed;

    public NodeAddress Address { get; }

    /// <summary>
    /// The expected name of the other node. A node with a different name refuses the connection. Null accepts any node.
    /// </summary>
    public string? Name { get; init; }

    /// <summary>
    /// True if the lane for small calls is connected. That lane alone determines whether the other node is reachable.
    /// </summary>
    public bool IsConnected => Session(LinkLane.Calls) is not null;

    /// <summary>Both lanes are connected to the same process of the other node, so large transfers work too.</summary>
    public bool IsFullyConnected => Peer is { } peer && peer == Session(LinkLane.Bulk)?.Peer;

    /// <summary>The node at the other end; null while there is no connection.</summary>
    public NodeIdentity? Peer => Session(LinkLane.Calls)?.Peer;

    /// <summary>
    /// A sentence that tells the operator why the link is not connected, or null while it is connected.
    /// </summary>
    public string? Problem { get; private set; } = "not connected yet";

    /// <summary>Starts connecting, and keeps reconnecting until the link is disposed. Call Subscribe first.</summary>
    public void Start() => Array.ForEach(_lanes, lane => lane.Start());

    /// <summary>
    /// Registers the handler for the one-way messages that a service of the other node sends back. Each service can
    /// have one handler.
    /// </summary>
    public void Subscribe(byte service, MessageHandler handler)
    {
        lock (_gate)
        {
            _handlers.Add(service, handler);
        }
    }

    /// <summary>Reconnects now instead of after the backoff, because there is evidence that the node is up.</summary>
    public void Hurry() => Array.ForEach(_lanes, lane => lane.Hurry());

    /// <summary>Waits until both lanes are connected.</summary>
    public async ValueTask WaitConnectedAsync(CancellationToken cancellationToken)
    {
        TaskCompletionSource connected = new(TaskCreationOptions.RunContinuationsAsynchronously);
        void OnChanged(NodeLink link)
        {
            if (link._lanes.All(lane => lane.Session is not null))
            {
                connected.TrySetResult();
            }
        }

        Changed += OnChanged;
        OnChanged(this);
        try
        {
            await connected.WaitAsync(cancellationToken);
        }
        finally
        {
            Changed -= OnChanged;
        }
    }

    /// <summary>
    /// Sends a request created by Frame.To on the lane for small calls. Takes ownership of the frame.
    /// </summary>
    /// <exception cref="OperationCanceledException">The call may or may not take effect.</exception>
    public ValueTask<CallReply> CallAsync(Frame request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (Session(LinkLane.Calls) is { } session)
        {
            return session.CallAsync(request, cancellationToken);
        }

        request.Dispose();
        return ValueTask.FromResult(CallReply.Of(CallStatus.Lost));
    }

    /// <summary>
    /// Sends a one-way message created by Frame.To, if there is a connection and its send queue has space. Takes
    /// ownership of the frame.
    /// </summary>
    /// <returns>False if the message was certainly not sent. True does not guarantee delivery.</returns>
    public bool TryPost(Frame message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (Session(LinkLane.Calls) is { } session)
        {
            return session.TryPost(message);
        }

        message.Dispose();
        return false;
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        foreach (LaneKeeper lane in _lanes)
        {
            await lane.DisposeAsync();
        }
    }

    internal LinkSession? Session(LinkLane lane) => _lanes[(int)lane].Session;

    internal void NoteConnected(LinkLane lane, LinkSession session)
    {
        if (lane == LinkLane.Calls)
        {
            Problem = null;
            TransportLog.LinkConnected(_parts.Logger, Address, session.Version);
        }

        // The node is up, so connect the other lane now. Otherwise the node would be only partly reachable until that
        // lane's backoff ends.
        Hurry();
        Changed?.Invoke(this);
    }

    internal void NoteLost(LinkLane lane, string problem)
    {
        if (lane == LinkLane.Calls && problem != Problem && Volatile.Read(ref _isDisposed) == 0)
        {
            Problem = problem;
            TransportLog.LinkLost(_parts.Logger, Address, problem);
        }

        Changed?.Invoke(this);
    }

    internal void Receive(Frame message)
    {
        MessageHandler? handler;
        lock (_gate)
        {
            _handlers.TryGetValue(message.Service, out handler);
        }

        try
        {
            handler?.Invoke(message.Operation, message.Payload);
        }
        catch (MessageFormatException e)
        {
            TransportLog.MessageMalformed(_parts.Logger, Address.ToString(), message.Service, message.Operation, e.Message);
        }
    }
}
