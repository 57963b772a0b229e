namespace Cairn.Http.Calls;

/// <summary>Whether this node wants requests, and whether somebody asked it to begin anew.</summary>
/// <remarks>
/// A node that leaves goes on serving while balancers learn that it does not want more, and closes each connection with
/// its next answer. Concurrency: any thread; neither step is taken back.
/// </remarks>
public sealed class ServingState
{
    private readonly TaskCompletionSource _restart = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isLeaving;
    private volatile StartupState? _startup;

    /// <summary>New for every process: tells a node that came back from one that has not gone yet.</summary>
    public string Instance { get; } = Guid.NewGuid().ToString("N");

    public bool IsLeaving => _isLeaving;

    /// <summary>The work that keeps the node from being ready, or null if there is none.</summary>
    public StartupState? Startup
    {
        get => _startup;
        set => _startup = value;
    }

    /// <summary>Requests other than probes wait for this task. It is set before the node listens.</summary>
    public Task Admission { get; set; } = Task.CompletedTask;

    /// <summary>Ends when somebody asked for a restart.</summary>
    public Task RestartRequested => _restart.Task;

    public void Leave() => _isLeaving = true;

    /// <summary>Asks whoever runs the node to leave, and to end in a way that its supervisor starts it again.</summary>
    public void RequestRestart() => _restart.TrySetResult();
}
