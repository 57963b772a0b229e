namespace Cairn.Primitives.Scheduling;

/// <summary>
/// Moves CPU work off the caller. Production uses the thread pool; the simulator queues the work and picks it by seed.
/// </summary>
public interface IWorkScheduler
{
    /// <summary>
    /// Runs <paramref name="work"/> when requests leave room for it; the task ends when it has, with its exception if it threw.
    /// </summary>
    Task RunAsync(Action work);

    /// <summary>As the other, for work that waits in between.</summary>
    async Task RunAsync(Func<Task> work)
    {
        Task running = Task.CompletedTask;
        await RunAsync(() =>
        {
            running = work();
        });
        await running;
    }

    /// <summary>Reports the arrival of a client's request.</summary>
    void NoteRequest()
    {
        // Only a scheduler with priorities needs to know.
    }

    /// <summary>Starts background work whose failures the work itself must handle.</summary>
    void Start(Func<Task> work);
}
