namespace Cairn.Federation.Running.Quorum;

/// <summary>One question to several sites at once. It is decided as soon as enough have said yes, or too many have not.</summary>
internal sealed class Poll
{
    /// <summary>Sites that were not needed get so much longer. What takes more is left to the log.</summary>
    private static readonly TimeSpan StragglerPatience = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource<bool> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<bool> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RunningSite _running;
    private int _yes;
    private int _no;

    /// <summary>Asks those that are connected; nobody, if they are too few.</summary>
    public Poll(RunningSite running, Electorate voters, Func<SiteMember, CancellationToken, Task<bool>> ask)
    {
        _running = running;
        SiteMember[] connected = [.. voters.Others.Where(running.Links.IsConnected)];
        if (connected.Length < voters.Needed || voters.Needed == 0)
        {
            _outcome.SetResult(voters.Needed == 0);
            _ended.SetResult(true);
            return;
        }

        running.Work.Start(async stopping =>
        {
            using CancellationTokenSource late = new(Timeout.InfiniteTimeSpan, running.Context.Time);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stopping);
            await Task.WhenAll(connected.Select(async other =>
            {
                bool agrees = await TryAskAsync(ask, other, either.Token);
                if (agrees
                    ? Interlocked.Increment(ref _yes) == voters.Needed
                    : Interlocked.Increment(ref _no) == connected.Length - voters.Needed + 1)
                {
                    _outcome.TrySetResult(agrees);
                    late.CancelAfter(StragglerPatience);
                }
            }));
            _ended.TrySetResult(true);
        });
    }

    /// <returns>Enough have said yes.</returns>
    public ValueTask<bool> DecideAsync() => AwaitAsync(_outcome);

    /// <summary>Waits for those that were not needed, too.</summary>
    /// <returns>False: this site is stopping.</returns>
    public ValueTask<bool> EndAsync() => AwaitAsync(_ended);

    private async ValueTask<bool> AwaitAsync(TaskCompletionSource<bool> result)
    {
        using CancellationTokenRegistration stop = _running.Work.Stopping.Register(() => result.TrySetResult(false));
        return await result.Task;
    }

    private async Task<bool> TryAskAsync(Func<SiteMember, CancellationToken, Task<bool>> ask, SiteMember other, CancellationToken token)
    {
        try
        {
            return await ask(other, token);
        }
        catch (Exception failure) when (failure is OperationCanceledException || SiteWork.IsExpected(failure))
        {
            // The loops that talk to this site meet the same problem, and report it.
            return false;
        }
#pragma warning disable CA1031 // A defect must not leave the client waiting.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            Log.WorkBroke(_running.Context.Logger, failure, $"A write waiting for site {other.Name}");
            return false;
        }
    }
}
