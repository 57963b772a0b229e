using Cairn.Primitives.Scheduling;

namespace Cairn.Cluster.Transport;

/// <summary>The serving side of one connection from another node.</summary>
/// <remarks>
/// (1) Requests start in the order of their arrival, and each starts only once.
/// (2) Each response is sent as soon as it is ready.
/// (3) When the session ends, the calls in progress are canceled. After they have ended, the services release what they
/// hold for the session.
/// Invariants: no call starts after FenceAsync. A refusal or a failure is always reported, or else the connection ends,
/// because some calls have no timeout.
/// Concurrency: one loop receives and starts the calls, and they may complete on any thread.
/// </remarks>
internal sealed class ServedSession : IServicePeer
{
    private readonly IFrameConnection _connection;
    private readonly TransportParts _parts;
    private readonly Hello _hello;
    private readonly IReadOnlyDictionary<byte, INodeService> _services;
    private readonly Dictionary<byte, IServiceSession> _open = [];
    private readonly SeenCalls _seen = new();
    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, CancellationTokenSource> _calls = [];
    private readonly TaskCompletionSource _loopEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isFenced;
    private bool _isEnded;
    private long _heardAt;
    private int _waitingStatuses;

    public ServedSession(
        IFrameConnection connection,
        TransportParts parts,
        Hello hello,
        byte version,
        IReadOnlyDictionary<byte, INodeService> services)
    {
        _connection = connection;
        _parts = parts;
        _hello = hello;
        _services = services;
        Version = version;
        _heardAt = parts.Time.GetTimestamp();
    }

    public NodeIdentity Identity => _hello.Sender;

    public LinkLane Lane => _hello.Lane;

    public byte Version { get; }

    public ulong Number => _hello.Number;

    public (ulong Instance, LinkLane Lane) Key => (Identity.Instance, Lane);

    public bool TryPost(Frame message)
    {
        message.Address(FrameKind.Message, 0);
        return _connection.TrySend(message);
    }

    /// <summary>Sends the welcome, and serves the other node until the connection ends.</summary>
    /// <exception cref="TransportException">The peer violated the protocol.</exception>
    public async Task RunAsync()
    {
        TimeSpan period = _parts.Options.PingPeriod;
        using ITimer watch = _parts.Time.CreateTimer(
            static session => ((ServedSession)session!).Watch(), this, _parts.Time.GetAlignedDelay(period), period);
        try
        {
            await _connection.SendAsync(Hello.EncodeWelcome(_parts.Identity, Version), CancellationToken.None);
            _connection.EndHandshake();
            OpenServices();
            while (!_isFenced && await _connection.ReceiveAsync(CancellationToken.None) is { } frame)
            {
                Volatile.Write(ref _heardAt, _parts.Time.GetTimestamp());
                if (_isFenced)
                {
                    frame.Dispose();
                    break;
                }

                Take(frame);
            }
        }
        finally
        {
            _loopEnded.TrySetResult();
            await EndAsync();
        }
    }

    /// <summary>Prevents any further call from starting, and closes the connection.</summary>
    /// <remarks>
    /// A call starts on the receive loop, so a read from a hung device can block that loop. Such a call has already
    /// started, so the fence need not wait for it. The wait is limited to half of the connect timeout, so that the
    /// other node's new connection does not time out.
    /// </remarks>
    public async ValueTask FenceAsync()
    {
        _isFenced = true;
        await _connection.DisposeAsync();
        using ITimer patience = _parts.Time.CreateTimer(
            static ended => ((TaskCompletionSource)ended!).TrySetResult(),
            _loopEnded,
            _parts.Options.ConnectTimeout / 2,
            Timeout.InfiniteTimeSpan);
        await _loopEnded.Task;
    }

    private void OpenServices()
    {
        foreach (INodeService service in _services.Values)
        {
            _open.Add(service.Number, service.Open(this));
        }
    }

    private void Take(Frame frame)
    {
        switch (frame.Kind)
        {
            case FrameKind.Request:
                Begin(frame);
                return;
            case FrameKind.Cancel:
                Cancel(frame.Call);
                break;
            case FrameKind.Message:
                Receive(frame);
                break;
            case FrameKind.Ping:
                _connection.TrySend(Frame.Rent(FrameKind.Pong));
                break;
            case FrameKind.Pong:
                break;
            default:
                string kind = frame.Kind.ToString();
                frame.Dispose();
                throw new TransportException(TransportFault.Malformed, $"Received an unexpected frame of kind {kind} during a session.");
        }

        frame.Dispose();
    }

    // (1)
    private void Begin(Frame request)
    {
        if (!_seen.TryAdd(request.Call))
        {
            if (_seen.IsForgotten(request.Call))
            {
                _ = SendStatusAsync(request.Call, CallStatus.Failed);
            }

            request.Dispose();
            return;
        }

        CancellationTokenSource cancellation = new();
        bool isAdmitted;
        lock (_gate)
        {
            isAdmitted = _calls.Count < _parts.Options.MaxCalls;
            if (isAdmitted)
            {
                _calls.Add(request.Call, cancellation);
            }
        }

        if (!isAdmitted)
        {
            cancellation.Dispose();
            _ = SendStatusAsync(request.Call, CallStatus.Busy);
            request.Dispose();
            return;
        }

        _ = ServeAsync(request, cancellation.Token);
    }

#pragma warning disable CA1031 // The boundary of a call: a defect in one must not end the others, and is logged.
    private async Task ServeAsync(Frame request, CancellationToken cancellationToken)
    {
        ulong call = request.Call;
        try
        {
            CallReply reply = await CallAsync(request, cancellationToken);
            await _connection.SendAsync(reply.TakeFrame(call), cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // The call was canceled, so nothing is waiting for a response.
        }
        catch (Exception e)
        {
            TransportLog.CallFailed(_parts.Logger, e, Identity.Name, request.Service, request.Operation);
            await SendStatusAsync(call, CallStatus.Failed);
        }
        finally
        {
            request.Dispose();
            Finish(call);
        }
    }
#pragma warning restore CA1031

    /// <summary>Sends a response without a payload as soon as the outbox accepts it. If that is impossible, the connection ends.</summary>
    private async Task SendStatusAsync(ulong call, CallStatus status)
    {
        try
        {
            // A correct peer cannot be waiting for this many responses. This one keeps sending calls without reading
            // the responses.
            if (Interlocked.Increment(ref _waitingStatuses) > _parts.Options.MaxCalls)
            {
                Close();
                return;
            }

            await _connection.SendAsync(CallReply.Of(status).TakeFrame(call), CancellationToken.None);
        }
        catch (OutOfMemoryException)
        {
            Close();
        }
        finally
        {
            Interlocked.Decrement(ref _waitingStatuses);
        }
    }

    private async ValueTask<CallReply> CallAsync(Frame request, CancellationToken cancellationToken)
    {
        if (!_open.TryGetValue(request.Service, out IServiceSession? service))
        {
            return CallReply.Of(CallStatus.Unknown);
        }

        try
        {
            byte share = request.BackgroundShare;
            using BackgroundScope? background = share == 0 ? null : BackgroundScope.Begin(share);
            return await service.CallAsync(request.Operation, request.Payload, cancellationToken);
        }
        catch (MessageFormatException e)
        {
            TransportLog.MessageMalformed(_parts.Logger, Identity.Name, request.Service, request.Operation, e.Message);
            return CallReply.Of(CallStatus.Malformed);
        }
    }

    private void Finish(ulong call)
    {
        bool isIdle;
        lock (_gate)
        {
            _calls.Remove(call, out CancellationTokenSource? cancellation);
            cancellation?.Dispose();
            isIdle = _isEnded && _calls.Count == 0;
        }

        if (isIdle)
        {
            _idle.TrySetResult();
        }
    }

    // Mark the call as seen, so that a request that arrives after its cancellation does not start.
    private void Cancel(ulong call)
    {
        if (_seen.TryAdd(call))
        {
            return;
        }

        CancellationTokenSource? cancellation;
        lock (_gate)
        {
            _calls.TryGetValue(call, out cancellation);
        }

        TryCancel(cancellation);
    }

    private static void TryCancel(CancellationTokenSource? cancellation)
    {
        try
        {
            cancellation?.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The call has just ended.
        }
    }

    private void Receive(Frame message)
    {
        try
        {
            if (_open.TryGetValue(message.Service, out IServiceSession? service))
            {
                service.Receive(message.Operation, message.Payload);
            }
        }
        catch (MessageFormatException e)
        {
            TransportLog.MessageMalformed(_parts.Logger, Identity.Name, message.Service, message.Operation, e.Message);
        }
    }

    private void Watch()
    {
        if (_parts.Time.GetElapsedTime(Volatile.Read(ref _heardAt)) >= _parts.Options.SilenceLimit)
        {
            Close();
        }
    }

    private void Close() => _parts.Scheduler.Start(() => _connection.DisposeAsync().AsTask());

    // (3)
    private async ValueTask EndAsync()
    {
        CancellationTokenSource[] calls;
        lock (_gate)
        {
            _isEnded = true;
            calls = [.. _calls.Values];
        }

        await _connection.DisposeAsync();
        if (calls.Length > 0)
        {
            Array.ForEach(calls, TryCancel);
            await _idle.Task;
        }

        foreach (IServiceSession service in _open.Values)
        {
            await service.DisposeAsync();
        }
    }
}
