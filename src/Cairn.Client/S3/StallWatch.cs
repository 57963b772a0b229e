namespace Cairn.Client.S3;

/// <summary>Cancels one HTTP exchange when its server has made no progress for too long.</summary>
/// <remarks>
/// Invariants: the timer runs only while the exchange waits for the server, never while it waits for the caller.
/// Concurrency: the timer may fire just as progress arrives. The next step of the exchange then fails as a stall.
/// </remarks>
internal sealed class StallWatch : IDisposable
{
    // The source has no timer of its own and is not disposed, so a late callback can still cancel it.
    private readonly CancellationTokenSource _cancellation = new();
    private readonly ClientTraffic _traffic;
    private readonly Timer _timer;
    private volatile bool _hasConnection;
    private int _isDisposed;

    public StallWatch(ClientTraffic traffic, TimeSpan limit)
    {
        _traffic = traffic;
        Limit = limit;
        _timer = new Timer(static watch => ((StallWatch)watch!).Expire(), this, Timeout.Infinite, Timeout.Infinite);
        traffic.Open();
    }

    /// <summary>How long each wait may take. A change applies to the next wait.</summary>
    public TimeSpan Limit { get; set; }

    public CancellationToken Token => _cancellation.Token;

    /// <summary>Starts a wait for the server.</summary>
    public void Start() => _timer.Change(Limit, Timeout.InfiniteTimeSpan);

    /// <summary>Ends a wait, because the server has made progress.</summary>
    public void Stop()
    {
        _hasConnection = true;
        _traffic.NoteProgress();
        _timer.Change(Timeout.Infinite, Timeout.Infinite);
    }

    /// <summary>Lets the caller's token cancel the exchange too, until the result is disposed.</summary>
    public CancellationTokenRegistration Link(CancellationToken cancellationToken) => cancellationToken.UnsafeRegister(
        static source => ((CancellationTokenSource)source!).Cancel(), _cancellation);

    public TimeoutException DescribeStall() =>
        new($"the server did not respond in time (no progress for {Limit.TotalSeconds:0.#} seconds)");

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            _timer.Dispose();
            _traffic.Close();
        }
    }

    private void Expire()
    {
        if (!_hasConnection && _traffic.HasMovingQueue(Limit))
        {
            Start();
            return;
        }

        _cancellation.Cancel();
    }
}
