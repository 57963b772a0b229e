namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>An event that occurs repeatedly, and for whose next occurrence any process can wait.</summary>
internal sealed class SimSignal
{
    // Continuations run inline, because Task.WhenAny would otherwise take them out of the world.
    private TaskCompletionSource _next = new();

    public Task Next => _next.Task;

    public void Raise()
    {
        TaskCompletionSource raised = _next;
        _next = new TaskCompletionSource();
        raised.SetResult();
    }
}
