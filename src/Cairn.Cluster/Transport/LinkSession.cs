using Cairn.Primitives.Scheduling;

namespace Cairn.Cluster.Transport;

/// <summary>
/// The connecting side of one connection to another node. It sends calls and one-way messages, and receives responses.
/// </summary>
/// <remarks>
/// (1) The handshake identifies the nodes and selects the wire version.
/// (2) Responses are matched to their calls by number.
/// (3) When the connection ends or is silent for too long, all calls in progress end with the status Lost.
/// Invariants: a request is sent only once, because only its caller knows whether a retry is safe.
/// Concurrency: any thread may make calls, and one loop receives.
/// </remarks>
internal sealed class LinkSession : IAsyncDisposable
{
    private const long NotPinged = long.MinValue;

    private readonly IFrameConnection _connection;
    private readonly TransportParts _parts;
    private readonly Action<Frame> _onMessage;
    private readonly Lock _gate = new();
    private readonly Dictionary<ulong, PendingCall> _pending = [];
    private ulong _lastCall;
    private ulong _lastHandle;
    private bool _isEnded;
    private long _heardAt;
    private long _pingedAt = NotPinged;
    private long _roundTripTicks;

    private LinkSession(
        IFrameConnection connection, TransportParts parts, Action<Frame> onMessage, NodeIdentity peer, byte version)
    {
        _connection = connection;
        _parts = parts;
        _onMessage = onMessage;
        Peer = peer;
        Version = version;
        _heardAt = parts.Time.GetTimestamp();
    }

    public NodeIdentity Peer { get; }

    /// <summary>The wire version that both ends use.</summary>
    public byte Version { get; }

    /// <summary>The time that the last ping took, or zero before the first.</summary>
    public TimeSpan RoundTrip => new(Volatile.Read(ref _roundTripTicks));

    /// <summary>The time since the last frame arrived.</summary>
    public TimeSpan Silence => _parts.Time.GetElapsedTime(Volatile.Read(ref _heardAt));

    /// <summary>(1) Performs the handshake. Takes ownership of the connection, even if the handshake fails.</summary>
    /// <exception cref="TransportException">
    /// The other node refuses or closes the connection, or uses an incompatible protocol.
    /// </exception>
    public static async ValueTask<LinkSession> OpenAsync(
        IFrameConnection connection,
        TransportParts parts,
        Hello hello,
        Action<Frame> onMessage,
        CancellationToken cancellationToken)
    {
        try
        {
            // A refusal is only text. The hello therefore offers all earlier versions too, so that a node that is too
            // old responds with a welcome, which names its versions.
            ProtocolRange own = hello.Sender.Versions;
            Hello offer = hello with { Sender = hello.Sender with { Versions = own with { Oldest = 1 } } };
            if (!await connection.SendAsync(offer.Encode(), cancellationToken))
            {
                throw Gone(connection);
            }

            using Frame answer = await connection.ReceiveAsync(cancellationToken) ?? throw Gone(connection);
            if (answer.Kind == FrameKind.Refusal)
            {
                throw new TransportException(TransportFault.Refused, Hello.DecodeRefusal(answer));
            }

            (NodeIdentity peer, byte version) = Hello.DecodeWelcome(answer);
            if (peer.Versions.Newest < ProtocolRange.OldestSupported)
            {
                throw new TransportException(TransportFault.Incompatible, PeerRelease.DescribeUnsupported(peer.Name))
                {
                    OlderVersions = peer.Versions,
                };
            }

            if (version < own.Oldest || version > own.Newest)
            {
                throw new TransportException(
                    TransportFault.Incompatible, $"Node {peer.Name} responded with cluster protocol version {version}.");
            }

            connection.EndHandshake();
            return new LinkSession(connection, parts, onMessage, peer, version);
        }
        catch (MessageFormatException e)
        {
            await connection.DisposeAsync();
            throw new TransportException(TransportFault.Malformed, $"{connection.Peer} did not respond like a Cairn node: {e.Message}", e);
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Sends a request created by Frame.To, and waits for the response. Takes ownership of the frame.
    /// </summary>
    /// <exception cref="OperationCanceledException">The call may or may not take effect.</exception>
    public async ValueTask<CallReply> CallAsync(Frame request, CancellationToken cancellationToken)
    {
        PendingCall call = new();
        ulong number;
        lock (_gate)
        {
            if (_isEnded || _pending.Count >= _parts.Options.MaxCalls)
            {
                request.Dispose();
                return CallReply.Of(_isEnded ? CallStatus.Lost : CallStatus.Busy);
            }

            number = ++_lastCall;
            _pending.Add(number, call);
        }

        request.Address(FrameKind.Request, number);
        try
        {
            if (!await _connection.SendAsync(request, cancellationToken))
            {
                return CallReply.Of(CallStatus.Lost);
            }

            using CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(
                static (state, token) => ((PendingCall)state!).Cancel(token), call);
            return await call.Answered;
        }
        catch (OperationCanceledException)
        {
            Frame cancellation = Frame.Rent(FrameKind.Cancel);
            cancellation.Address(FrameKind.Cancel, number);
            _connection.TrySend(cancellation);
            throw;
        }
        finally
        {
            lock (_gate)
            {
                _pending.Remove(number);
            }
        }
    }

    /// <summary>
    /// Returns a number that is unique within this session, to identify a resource that the other node keeps open for
    /// it.
    /// </summary>
    public ulong NextHandle() => Interlocked.Increment(ref _lastHandle);

    /// <summary>
    /// Sends a one-way message created by Frame.To, if the send queue has space. Takes ownership of the frame.
    /// </summary>
    public bool TryPost(Frame message)
    {
        message.Address(FrameKind.Message, 0);
        return _connection.TrySend(message);
    }

    /// <summary>Sends a ping, unless the last one still awaits its response.</summary>
    public void Probe()
    {
        if (Volatile.Read(ref _pingedAt) == NotPinged)
        {
            Ping();
        }
    }

    /// <summary>(2) Receives until the connection ends.</summary>
    /// <exception cref="TransportException">The peer violated the protocol.</exception>
    public async Task RunAsync()
    {
        TimeSpan period = _parts.Options.PingPeriod;
        using ITimer pinger = _parts.Time.CreateTimer(
            static session => ((LinkSession)session!).Watch(), this, _parts.Time.GetAlignedDelay(period), period);
        try
        {
            while (await _connection.ReceiveAsync(CancellationToken.None) is { } frame)
            {
                Volatile.Write(ref _heardAt, _parts.Time.GetTimestamp());
                Take(frame);
            }
        }
        finally
        {
            await DisposeAsync();
        }
    }

    /// <summary>(3) Ends all calls in progress with the status Lost, and closes the connection.</summary>
    public async ValueTask DisposeAsync()
    {
        PendingCall[] lost;
        lock (_gate)
        {
            _isEnded = true;
            lost = [.. _pending.Values];
            _pending.Clear();
        }

        foreach (PendingCall call in lost)
        {
            call.Lose();
        }

        await _connection.DisposeAsync();
    }

    private static TransportException Gone(IFrameConnection connection) =>
        new(TransportFault.Unreachable, $"{connection.Peer} closed the connection.");

    private void Take(Frame frame)
    {
        switch (frame.Kind)
        {
            case FrameKind.Response:
                PendingCall? call;
                lock (_gate)
                {
                    _pending.Remove(frame.Call, out call);
                }

                // No call is waiting if it was canceled or already has its response.
                if (call is null)
                {
                    frame.Dispose();
                }
                else
                {
                    call.Answer(frame);
                }

                break;
            case FrameKind.Message:
                using (frame)
                {
                    _onMessage(frame);
                }

                break;
            case FrameKind.Pong:
                frame.Dispose();
                if (Interlocked.Exchange(ref _pingedAt, NotPinged) is not NotPinged and var pingedAt)
                {
                    Volatile.Write(ref _roundTripTicks, _parts.Time.GetElapsedTime(pingedAt).Ticks);
                }

                break;
            default:
                frame.Dispose();
                break;
        }
    }

    private void Watch()
    {
        if (Silence >= _parts.Options.SilenceLimit)
        {
            _parts.Scheduler.Start(() => _connection.DisposeAsync().AsTask());
        }
        else
        {
            // Ping even while frames are arriving. The peer also watches for silence, and would hear nothing from a
            // node that only receives.
            Ping();
        }
    }

    private void Ping()
    {
        try
        {
            Interlocked.CompareExchange(ref _pingedAt, _parts.Time.GetTimestamp(), NotPinged);
            _connection.TrySend(Frame.Rent(FrameKind.Ping));
        }
        catch (OutOfMemoryException)
        {
            // An exception in a timer would end the process. The next period tries again.
        }
    }
}
