using Cairn.Primitives.Scheduling;

namespace Cairn.Cluster.Transport;

/// <summary>
/// Keeps one lane of a link connected: it connects, runs the session, and reconnects after a backoff.
/// </summary>
/// <remarks>
/// Invariants: there is at most one session, and each connection has a higher number than those before it.
/// Concurrency: one loop manages the connection. Any thread may use the session, even after it has ended.
/// </remarks>
internal sealed class LaneKeeper(NodeLink link, LinkLane lane, INodeTransport transport, TransportParts parts)
    : IAsyncDisposable
{
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource? _wake;
    private volatile LinkSession? _session;
    private ulong _number;

    /// <summary>The current session, or null while there is no connection.</summary>
    public LinkSession? Session => _session;

    public LinkLane Lane => lane;

    public void Start() => parts.Scheduler.Start(RunAsync);

    /// <summary>Ends the current backoff early, because the next attempt is likely to succeed.</summary>
    public void Hurry() => Volatile.Read(ref _wake)?.TrySetResult();

    public async ValueTask DisposeAsync()
    {
        _closing.Cancel();
        if (_session is { } session)
        {
            await session.DisposeAsync();
        }

        await _stopped.Task;
        _closing.Dispose();
    }

    private async Task RunAsync()
    {
        TimeSpan pause = parts.Options.FirstPause;
        while (!_closing.IsCancellationRequested)
        {
            long started = parts.Time.GetTimestamp();
            if (link.IsWanted(lane))
            {
                (string problem, bool isPeerUnsupported) = await ConnectAndRunAsync();
                link.NoteLost(lane, problem, isPeerUnsupported);
            }

            if (parts.Time.GetElapsedTime(started) > parts.Options.LongestPause)
            {
                pause = parts.Options.FirstPause;
            }

            await PauseAsync(pause);
            pause = new Backoff(parts.Options.FirstPause, parts.Options.LongestPause).Next(pause);
        }

        _stopped.SetResult();
    }

    /// <returns>The reason why the connection failed or ended, and whether the other node is too old.</returns>
    private async ValueTask<(string Problem, bool IsPeerUnsupported)> ConnectAndRunAsync()
    {
        try
        {
            await using LinkSession session = await ConnectAsync();
            if (lane == LinkLane.Calls)
            {
                await link.ConnectFurtherLanesAsync(session.Version, _closing.Token);
            }

            _session = session;
            if (!_closing.IsCancellationRequested)
            {
                link.NoteConnected(lane, session);
                await session.RunAsync();
            }

            return ("the connection ended", false);
        }
        catch (TransportException e)
        {
            return (e.Message, e.OlderVersions is not null);
        }
        catch (OperationCanceledException)
        {
            return ($"no response within {parts.Options.ConnectTimeout.TotalSeconds:0.#} s", false);
        }
        catch (OutOfMemoryException)
        {
            return ("this node ran out of memory", false);
        }
        finally
        {
            _session = null;
        }
    }

    private async ValueTask<LinkSession> ConnectAsync()
    {
        using CancellationTokenSource timeout = new(parts.Options.ConnectTimeout, parts.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _closing.Token);
        IFrameConnection connection = await transport.ConnectAsync(link.Address, either.Token);
        Hello hello = new(parts.Identity, lane, ++_number) { Wanted = link.Name };
        return await LinkSession.OpenAsync(connection, parts, hello, link.Receive, either.Token);
    }

    // The jitter keeps the nodes that lost the same peer from all reconnecting at the same instant.
    private async ValueTask PauseAsync(TimeSpan pause)
    {
        double chance = (parts.Entropy.NextUInt64() >> 11) * (1.0 / (1UL << 53));
        TimeSpan delay = pause * (0.5 + (0.5 * chance));
        TaskCompletionSource wake = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Volatile.Write(ref _wake, wake);
        using CancellationTokenRegistration registration = _closing.Token.Register(() => wake.TrySetResult());
        await using ITimer timer = parts.Time.CreateTimer(
            static wake => ((TaskCompletionSource)wake!).TrySetResult(), wake, delay, Timeout.InfiniteTimeSpan);
        await wake.Task;
    }
}
