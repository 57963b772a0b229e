namespace Cairn.Cluster.Transport;

/// <summary>
/// Serves other nodes: it accepts their connections, agrees on a wire version, and passes their calls to the services.
/// </summary>
/// <remarks>
/// Each connection goes through these steps.
/// (1) The hello must arrive before the timeout.
/// (2) The hello must be addressed to this node, and both nodes must share a version. Otherwise, a refusal says what to
/// do.
/// (3) Older sessions of the same lane are fenced.
/// (4) The server sends the welcome, and serves the session.
/// Invariants: for each lane of each process of another node, only the newest session can start calls. A call of an
/// older session may still be in the network after its caller has abandoned it, but it cannot start after a call of a
/// newer session.
/// Concurrency: one loop accepts connections, and each session has its own loop.
/// </remarks>
public sealed class NodeServer : IAsyncDisposable
{
    private readonly TransportParts _parts;
    private readonly INodeListener _listener;
    private readonly IReadOnlyDictionary<byte, INodeService> _services;
    private readonly RefusalLog _refusals;
    private readonly Lock _gate = new();
    private readonly Dictionary<(ulong Instance, LinkLane Lane), ServedSession> _newest = [];
    private readonly HashSet<Task> _running = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _isDisposed;

    /// <param name="parts">This node's identity and its seams.</param>
    /// <param name="listener">Accepts the connections. It is disposed with the server.</param>
    /// <param name="services">The services to provide.</param>
    /// <param name="refusals">Counts and logs refusals.</param>
    public NodeServer(
        TransportParts parts, INodeListener listener, IEnumerable<INodeService> services, RefusalLog refusals)
    {
        ArgumentNullException.ThrowIfNull(parts);
        _parts = parts;
        _listener = listener;
        _services = services.ToDictionary(service => service.Number);
        _refusals = refusals;
    }

    public void Start() => _parts.Scheduler.Start(AcceptAsync);

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        _closing.Cancel();
        await _listener.DisposeAsync();
        await _stopped.Task;
        Task[] running;
        ServedSession[] sessions;
        lock (_gate)
        {
            running = [.. _running];
            sessions = [.. _newest.Values];
        }

        foreach (ServedSession session in sessions)
        {
            await session.FenceAsync();
        }

        foreach (Task task in running)
        {
            await task;
        }

        _closing.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (await _listener.AcceptAsync(CancellationToken.None) is { } connection)
        {
            lock (_gate)
            {
                if (_running.Count < _parts.Options.MaxSessions)
                {
                    // Register the session before it runs, because it could otherwise try to remove itself before it
                    // was added.
                    TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
                    _running.Add(ended.Task);
                    _parts.Scheduler.Start(() => ServeAsync(connection, ended));
                    continue;
                }
            }

            _refusals.Note(connection.Peer, TransportFault.Refused, "too many connections between nodes");
            await connection.DisposeAsync();
        }

        _stopped.SetResult();
    }

#pragma warning disable CA1031 // The boundary of a session: a defect in one must not end the others, and is logged.
    private async Task ServeAsync(IFrameConnection connection, TaskCompletionSource ended)
    {
        ServedSession? session = null;
        try
        {
            session = await GreetAsync(connection);
            if (session is not null)
            {
                // (4)
                await session.RunAsync();
            }
        }
        catch (TransportException e)
        {
            _refusals.Note(connection.Peer, e.Fault, e.Message);
        }
        catch (MessageFormatException e)
        {
            _refusals.Note(connection.Peer, TransportFault.Malformed, e.Message);
        }
        catch (OperationCanceledException)
        {
            if (!_closing.IsCancellationRequested)
            {
                _refusals.Note(connection.Peer, TransportFault.Slow, "the peer connected but did not identify itself");
            }
        }
        catch (Exception e)
        {
            TransportLog.SessionFailed(_parts.Logger, e, connection.Peer);
        }
        finally
        {
            await connection.DisposeAsync();
            lock (_gate)
            {
                Leave(session);
                _running.Remove(ended.Task);
            }

            ended.SetResult();
        }
    }
#pragma warning restore CA1031

    private async ValueTask<ServedSession?> GreetAsync(IFrameConnection connection)
    {
        using CancellationTokenSource timeout = new(_parts.Options.ConnectTimeout, _parts.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _closing.Token);

        // (1)
        using Frame? first = await connection.ReceiveAsync(either.Token);
        if (first is null)
        {
            return null;
        }

        Hello hello = Hello.Decode(first);

        // (2) This comes before (3), so that a connection meant for another node cannot end the sender's sessions with
        // this node.
        if (hello.Wanted is { } wanted && wanted != _parts.Identity.Name)
        {
            throw await RefuseAsync(TransportFault.Refused, Mistake(hello.Sender, wanted));
        }

        if (_parts.Identity.Versions.Agree(hello.Sender.Versions) is not { } version)
        {
            throw await RefuseAsync(TransportFault.Incompatible, Disagreement(hello.Sender));
        }

        // (3)
        ServedSession session = new(connection, _parts, hello, version, _services);
        if (!await EnterAsync(session))
        {
            await connection.SendAsync(Hello.EncodeRefusal("a newer connection has replaced this one"), either.Token);
            return null;
        }

        return session;

        async ValueTask<TransportException> RefuseAsync(TransportFault fault, string reason)
        {
            await connection.SendAsync(Hello.EncodeRefusal(reason), either.Token);
            return new TransportException(fault, reason);
        }
    }

    private string Mistake(NodeIdentity other, string wanted) =>
        $"Node {other.Name} tried to connect to node {wanted} but reached node {_parts.Identity.Name}. Start all nodes with the same "
        + $"endpoints and each under its own name, or correct the address that {wanted} resolves to on {other.Name}.";

    private string Disagreement(NodeIdentity other)
    {
        if (other.Versions.Newest < ProtocolRange.OldestSupported)
        {
            return PeerRelease.DescribeUnsupported(other.Name);
        }

        bool isOther = other.Versions.Newest < _parts.Identity.Versions.Oldest;
        string older = isOther ? other.Name : _parts.Identity.Name;
        return $"Node {_parts.Identity.Name} supports cluster protocol {_parts.Identity.Versions}, but node "
            + $"{other.Name} supports {other.Versions}. Update {older} to a newer release.";
    }

    private async ValueTask<bool> EnterAsync(ServedSession session)
    {
        ServedSession? older;
        lock (_gate)
        {
            if (_newest.TryGetValue(session.Key, out older) && older.Number >= session.Number)
            {
                return false;
            }

            _newest[session.Key] = session;
        }

        if (older is not null)
        {
            await older.FenceAsync();
        }

        return true;
    }

    // Removes the session, unless a newer one has replaced it and its number must stay known. The entry cannot be kept
    // forever, because a process that has ended never returns with the same instance.
    private void Leave(ServedSession? session)
    {
        if (session is not null && _newest.TryGetValue(session.Key, out ServedSession? newest)
            && ReferenceEquals(newest, session))
        {
            _newest.Remove(session.Key);
        }
    }
}
