using Cairn.Http.Calls;

namespace Cairn.Server.Startup;

/// <summary>The work that a node does after it has begun to listen and before it reports that it is ready.</summary>
/// <remarks>
/// Invariants: steps are added before the node listens, so no probe finds it ready too early. They run one at a time, in order.
/// Failure: an exception of a step ends the start, and the node never becomes ready. A step retries temporary failures itself.
/// </remarks>
internal sealed class StartupWork(ServingState serving)
{
    private readonly Queue<(StartupState State, Func<CancellationToken, Task> RunAsync)> _steps = [];

    /// <summary>Adds a step. The node is not ready from now until all steps have finished.</summary>
    public void Add(StartupState state, Func<CancellationToken, Task> runAsync)
    {
        _steps.Enqueue((state, runAsync));
        Report(_steps.Peek().State.Reason);
    }

    /// <summary>Replaces the reason that probes see. The running step calls this to show its progress.</summary>
    public void Report(string reason) => serving.Startup = new StartupState(reason, _steps.Any(step => step.State.RefusesClients));

    /// <summary>Runs the steps, and returns false if a requested restart interrupts them.</summary>
    public async Task<bool> TryRunAsync(CancellationToken stop)
    {
        using var running = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task work = RunAsync(running.Token);
        if (await Task.WhenAny(work, serving.RestartRequested) == work)
        {
            await work;
            return true;
        }

        await running.CancelAsync();
        await Task.WhenAny(work);
        return false;
    }

    private async Task RunAsync(CancellationToken stop)
    {
        while (_steps.Count > 0)
        {
            Report(_steps.Peek().State.Reason);
            await _steps.Peek().RunAsync(stop);
            _steps.Dequeue();
        }

        serving.Startup = null;
    }
}
