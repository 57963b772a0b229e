namespace Cairn.Cluster.Transport;

/// <summary>
/// The channel to one other node. It carries calls, their responses, and one-way messages in both directions.
/// </summary>
/// <remarks>
/// Purpose: all requests from this node to another node go through one link, which reconnects by itself.
/// Invariants: calls that must stay in order use the same lane for as long as both processes run. They never move to
/// another lane while theirs is down, because only a new session of the same lane fences the calls of the old one.
/// Failure: without a connection, a call ends at once with the status Lost. Nothing is queued for later, and nothing is
/// sent twice.
/// Concurrency: thread-safe.
/// </remarks>
public sealed class NodeLink : IAsyncDisposable
{
    private const string NotTried = "not connected yet";

    private readonly LaneKeeper[] _lanes;
    private readonly LaneKeeper[] _calls;
    private readonly LaneKeeper[] _bulk;
    private readonly TransportParts _parts;
    private readonly Lock _gate = new();
    private readonly Dictionary<byte, MessageHandler> _handlers = [];
    private volatile bool _hasFurtherLanes;
    private int _isDisposed;

    public NodeLink(NodeAddress address, INodeTransport transport, TransportParts parts)
    {
        ArgumentNullException.ThrowIfNull(transport);
        ArgumentNullException.ThrowIfNull(parts);
        Address = address;
        _parts = parts;
        _calls = CreateLanes(LinkLane.Calls, parts.Options.CallLanes);
        _bulk = CreateLanes(LinkLane.Bulk, parts.Options.BulkLanes);
        _lanes = [.. _calls, .. _bulk];

        LaneKeeper[] CreateLanes(LinkLane kind, int count) =>
            [.. Enumerable.Range(0, count).Select(i => new LaneKeeper(this, kind + (byte)(2 * i), transport, parts))];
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
    /// True if the first call lane is connected. That lane alone determines whether the other node is reachable.
    /// </summary>
    public bool IsConnected => Session(LinkLane.Calls) is not null;

    /// <summary>All lanes are connected to the same process of the other node, so large transfers work too.</summary>
    public bool IsFullyConnected =>
        Peer is { } peer && Array.TrueForAll(_lanes, lane => !IsWanted(lane.Lane) || lane.Session?.Peer == peer);

    /// <summary>The node at the other end; null while there is no connection.</summary>
    public NodeIdentity? Peer => Session(LinkLane.Calls)?.Peer;

    /// <summary>
    /// A sentence that tells the operator why the link is not connected, or null while it is connected.
    /// </summary>
    public string? Problem { get; private set; } = NotTried;

    /// <summary>Whether the first attempt to connect is still under way, so that nothing is known about the other node.</summary>
    public bool IsStarting => Problem == NotTried;

    /// <summary>Whether the last attempt to connect reached a node whose release is too old.</summary>
    public bool IsPeerUnsupported { get; private set; }

    /// <summary>The time that the last ping on the first call lane took, or zero if it is not known.</summary>
    internal TimeSpan RoundTrip => Session(LinkLane.Calls)?.RoundTrip ?? TimeSpan.Zero;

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

    /// <summary>Waits until all lanes are connected.</summary>
    public ValueTask WaitConnectedAsync(CancellationToken cancellationToken) =>
        WaitForLanesAsync(IsWanted, cancellationToken);

    /// <summary>
    /// Sends a request created by Frame.To on the first call lane. Takes ownership of the frame.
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

    /// <summary>Does the same on a bulk lane, for calls that need no order. While that lane is down, it uses the call lane.</summary>
    /// <exception cref="OperationCanceledException">The call may or may not take effect.</exception>
    public ValueTask<CallReply> CallAsync(Frame request, uint bulkLane, CancellationToken cancellationToken) =>
        IsConnected && Session(LinkLane.Bulk, bulkLane) is { } session
            ? session.CallAsync(request, cancellationToken)
            : CallAsync(request, cancellationToken);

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

    /// <summary>Returns whether a frame has arrived within the given time. A link that is falling silent is pinged.</summary>
    internal bool WasHeardWithin(TimeSpan limit)
    {
        TimeSpan silence = _lanes.Min(static lane => lane.Session?.Silence ?? TimeSpan.MaxValue);
        if (silence >= limit / 4)
        {
            Session(LinkLane.Calls)?.Probe();
        }

        return silence < limit;
    }

    /// <summary>Returns the session of the first lane of a kind.</summary>
    internal LinkSession? Session(LinkLane kind) => Session(kind, 0);

    /// <summary>Returns the session of one lane of a kind. The same hash always selects the same lane.</summary>
    internal LinkSession? Session(LinkLane kind, uint hash)
    {
        LaneKeeper[] lanes = kind == LinkLane.Calls ? _calls : _bulk;
        if (lanes.Length == 1)
        {
            return lanes[0].Session;
        }

        // Each session is judged by its own version, because the lanes may briefly lead to different processes.
        if (lanes[hash % lanes.Length].Session is { Version: >= ProtocolRange.WithRecovery } session)
        {
            return session;
        }

        return lanes[0].Session is { Version: < ProtocolRange.WithRecovery } only ? only : null;
    }

    /// <summary>Further lanes connect only to a node that is reachable and supports them.</summary>
    internal bool IsWanted(LinkLane lane) => lane <= LinkLane.Bulk || _hasFurtherLanes;

    /// <summary>
    /// Gives the further lanes a moment to connect before the link is up, because their first calls would fail.
    /// </summary>
    internal async ValueTask ConnectFurtherLanesAsync(byte version, CancellationToken closing)
    {
        _hasFurtherLanes = version >= ProtocolRange.WithRecovery && _lanes.Length > 2;
        if (!_hasFurtherLanes)
        {
            return;
        }

        Hurry();
        using CancellationTokenSource timeout = new(_parts.Options.PingPeriod, _parts.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, closing);
        try
        {
            await WaitForLanesAsync(static lane => lane != LinkLane.Calls, either.Token);
        }
        catch (OperationCanceledException)
        {
            // The missing lanes keep trying, and must not hold up the others.
        }
    }

    internal void NoteConnected(LinkLane lane, LinkSession session)
    {
        if (lane == LinkLane.Calls)
        {
            Problem = null;
            IsPeerUnsupported = false;
            TransportLog.LinkConnected(_parts.Logger, Address, session.Version);
        }

        // The node is up, so connect the other lanes now. Otherwise the node would be only partly reachable until their
        // backoffs end.
        Hurry();
        Changed?.Invoke(this);
    }

    internal void NoteLost(LinkLane lane, string problem, bool isPeerUnsupported)
    {
        if (lane == LinkLane.Calls)
        {
            _hasFurtherLanes = false;
            IsPeerUnsupported = isPeerUnsupported;
        }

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

    private async ValueTask WaitForLanesAsync(Func<LinkLane, bool> isNeeded, CancellationToken cancellationToken)
    {
        TaskCompletionSource connected = new(TaskCreationOptions.RunContinuationsAsynchronously);
        void OnChanged(NodeLink link)
        {
            if (link._lanes.All(lane => !isNeeded(lane.Lane) || lane.Session is not null))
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
}
