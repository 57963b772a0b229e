using System.Runtime.InteropServices;
using Cairn.Tables;
using Confluent.Kafka;

namespace Cairn.Brokers;

/// <summary>Owns an instance of librdkafka, with its threads and connections.</summary>
/// <remarks>Concurrency: no other call may run during or after the disposal.</remarks>
internal sealed unsafe class KafkaClient : IDisposable
{
    private const string Interceptor = "cairn";
    private const int Producer = 0, Consumer = 1, BrokerThread = 2, ReasonBytes = 512;
    private const short FetchRequest = 1;

    private readonly ResponseGate? _gate;
    private readonly GCHandle<KafkaClient> _self;
    private volatile Error? _connectionError;

    /// <param name="settings">The properties of librdkafka.</param>
    /// <param name="gate">Receives the fetch responses. Without a gate, the client cannot consume.</param>
    /// <exception cref="TableException">Invalid.</exception>
    public KafkaClient(ClientConfig settings, ResponseGate? gate = null)
    {
        nint config = Librdkafka.ConfNew();
        _gate = gate;
        _self = new(this);
        nint state = GCHandle<KafkaClient>.ToIntPtr(_self);
        Librdkafka.ConfSetOpaque(config, state);
        Librdkafka.ConfSetLogCb(config, 0);
        Librdkafka.ConfSetErrorCb(config, &OnError);
        if (gate is not null)
        {
            Librdkafka.ConfInterceptorAddOnNew(config, Interceptor, (delegate* unmanaged<nint, nint, nint, nint, nint, int>)&OnNew, state);
        }

        byte* reason = stackalloc byte[ReasonBytes];
        bool isValid = settings.All(setting => Librdkafka.ConfSet(config, setting.Key, setting.Value, reason, ReasonBytes) == 0);
        Handle = isValid ? Librdkafka.Create(gate is null ? Producer : Consumer, config, reason, ReasonBytes) : 0;
        if (Handle == 0)
        {
            Librdkafka.ConfDestroy(config);
            _self.Dispose();
            throw TableException.Invalid($"Kafka's client refuses the settings: {Librdkafka.ToText((nint)reason)}. "
                + "Check the certificates, and that the private key matches and is not encrypted.");
        }
    }

    public nint Handle { get; }

    /// <summary>The cause of the last failed connection, as of the last poll.</summary>
    public Error? ConnectionError
    {
        get => _connectionError;
        set => _connectionError = value;
    }

    /// <summary>Receives the errors of connections, which otherwise accumulate in the library.</summary>
    public void PollErrors() => _ = Librdkafka.Poll(Handle, 0);

    public void Dispose()
    {
        Librdkafka.Destroy(Handle);
        _self.Dispose();
    }

    private static KafkaClient Find(nint state) => GCHandle<KafkaClient>.FromIntPtr(state).Target;

    [UnmanagedCallersOnly]
    private static void OnError(nint handle, ErrorCode code, nint reason, nint state)
    {
        KafkaClient client = Find(state);
        try
        {
            if (code != ErrorCode.Local_AllBrokersDown || client.ConnectionError is null)
            {
                client.ConnectionError = new Error(code, Librdkafka.ToText(reason));
            }
        }
        catch (OutOfMemoryException)
        {
            // An exception in a callback would end the process. The request still fails, without its cause.
        }
    }

    [UnmanagedCallersOnly]
    private static int OnNew(nint handle, nint config, nint state, nint reason, nint reasonBytes)
    {
        delegate* unmanaged<nint, int, nint, int, short, short, int, nint, long, ErrorCode, nint, int> onResponse = &OnResponse;
        delegate* unmanaged<nint, int, nint, int, short, short, int, nint, nint, int> onRequest = &OnRequest;
        delegate* unmanaged<nint, int, nint, nint, int> onThreadExit = &OnThreadExit;
        Librdkafka.InterceptorAddOnResponseReceived(handle, Interceptor, onResponse, state);
        Librdkafka.InterceptorAddOnRequestSent(handle, Interceptor, onRequest, state);
        Librdkafka.InterceptorAddOnThreadExit(handle, Interceptor, onThreadExit, state);
        return 0;
    }

    [UnmanagedCallersOnly]
    private static int OnResponse(
        nint handle, int socket, nint name, int broker, short key, short version, int id, nint size, long time, ErrorCode error, nint state)
    {
        try
        {
            if (key == FetchRequest && error == ErrorCode.NoError)
            {
                Find(state)._gate!.Hold(size);
            }
        }
        catch (OutOfMemoryException)
        {
            // An exception in a callback would end the process, so this one response passes.
        }

        return 0;
    }

    [UnmanagedCallersOnly]
    private static int OnRequest(nint handle, int socket, nint name, int broker, short key, short version, int id, nint size, nint state)
    {
        ResponseGate.NoteUnpacked();
        return 0;
    }

    [UnmanagedCallersOnly]
    private static int OnThreadExit(nint handle, int type, nint name, nint state)
    {
        if (type == BrokerThread)
        {
            Find(state)._gate!.NoteThreadExit();
        }

        return 0;
    }
}
