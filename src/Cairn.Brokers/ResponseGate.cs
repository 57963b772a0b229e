namespace Cairn.Brokers;

/// <summary>Lets librdkafka decompress one fetch response at a time, however many brokers send one.</summary>
/// <remarks>
/// Purpose: the thread of each broker decompresses a whole response as soon as it arrives, whatever the size of the
/// queue. The gate holds that thread just before, while the response is still compressed.
/// Compatibility: rdkafka.h tells interceptors not to block. The thread holds no lock there, and a consumer without a
/// group has no heartbeat to miss. KafkaMemoryTests check this for each new version of the library.
/// </remarks>
internal sealed class ResponseGate
{
    /// <summary>A thread that is asleep in two samples is not just waiting for a lock.</summary>
    private const int SampleMs = 10, IdleSamples = 2;

    /// <summary>The wait for a thread ends after five seconds in any case.</summary>
    private const int MaxSamples = 500;

    /// <summary>If no thread ends during a shutdown, the gate opens after this time.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(5);

    [ThreadStatic]
    private static Response? _ownResponse;

    [ThreadStatic]
    private static string? _ownStatusPath;

    private readonly Queue<Response> _waiting = [];
    private bool _isShuttingDown;
    private bool _isOpen;

    private enum Stage
    {
        Held,
        Admitted,
        Unpacked,
    }

    /// <summary>A broker's thread calls this for each request. It sends one as soon as it has unpacked a response.</summary>
    public static void NoteUnpacked()
    {
        _ownResponse?.Reach(Stage.Unpacked);
        _ownResponse = null;
    }

    /// <summary>Blocks a broker's thread until its response is admitted.</summary>
    public void Hold(long sizeBytes)
    {
        _ownStatusPath ??= FindStatusPath();
        lock (_waiting)
        {
            if (_isOpen)
            {
                return;
            }

            _ownResponse = new Response(sizeBytes, _ownStatusPath);
            _waiting.Enqueue(_ownResponse);
            Monitor.Pulse(_waiting);
        }

        _ownResponse.WaitFor(Stage.Admitted, Timeout.Infinite);
    }

    /// <summary>Admits the oldest response, and waits until its messages are in the library's queue.</summary>
    /// <returns>The compressed size of the response, or 0 if none has arrived in time.</returns>
    public long AdmitNext(int waitMs)
    {
        Response? response;
        lock (_waiting)
        {
            if (_waiting.Count == 0)
            {
                Monitor.Wait(_waiting, waitMs);
            }

            if (!_waiting.TryDequeue(out response))
            {
                return 0;
            }
        }

        // No request follows if the partitions have failed or moved. The thread then goes to sleep.
        response.Reach(Stage.Admitted);
        for (int samples = 0, idle = 0; samples < MaxSamples && idle < IdleSamples; samples++)
        {
            if (response.WaitFor(Stage.Unpacked, SampleMs))
            {
                break;
            }

            idle = IsAsleep(response.StatusPath) ? idle + 1 : 0;
        }

        return response.SizeBytes;
    }

    /// <summary>Destroys the client, which waits for the threads that are held here.</summary>
    public void ShutDown(KafkaClient client)
    {
        Volatile.Write(ref _isShuttingDown, true);
        using Timer timer = new(_ => Open(), null, ShutdownTimeout, Timeout.InfiniteTimeSpan);
        client.Dispose();
    }

    /// <summary>The library removes its partitions before it ends a thread, and then discards responses unread.</summary>
    public void NoteThreadExit()
    {
        NoteUnpacked();
        if (Volatile.Read(ref _isShuttingDown))
        {
            Open();
        }
    }

    /// <summary>Returns the file in which Linux shows the state of the calling thread, or an empty path.</summary>
    private static string FindStatusPath() => new FileInfo("/proc/thread-self").LinkTarget is { } thread ? $"/proc/{thread}/stat" : "";

    private static bool IsAsleep(string statusPath)
    {
        try
        {
            return statusPath.Length > 0 && File.ReadAllText(statusPath).Contains(") S ", StringComparison.Ordinal);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or OutOfMemoryException)
        {
            return false;
        }
    }

    private void Open()
    {
        lock (_waiting)
        {
            _isOpen = true;
            while (_waiting.TryDequeue(out Response? response))
            {
                response.Reach(Stage.Admitted);
            }
        }
    }

    private sealed class Response(long sizeBytes, string statusPath)
    {
        private readonly object _gate = new();
        private Stage _stage;

        public long SizeBytes => sizeBytes;

        public string StatusPath => statusPath;

        public void Reach(Stage stage)
        {
            lock (_gate)
            {
                _stage = stage;
                Monitor.PulseAll(_gate);
            }
        }

        /// <summary>Only the other thread changes the stage meanwhile, and only to the wanted one.</summary>
        public bool WaitFor(Stage stage, int waitMs)
        {
            lock (_gate)
            {
                if (_stage < stage)
                {
                    Monitor.Wait(_gate, waitMs);
                }

                return _stage >= stage;
            }
        }
    }
}
