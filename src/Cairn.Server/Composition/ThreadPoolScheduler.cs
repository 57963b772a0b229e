using Cairn.Drives.Os;
using Cairn.Primitives.Scheduling;

namespace Cairn.Server.Composition;

/// <summary>Runs work on the thread pool, and what a large body costs on threads that come after it.</summary>
/// <remarks>Failure: background work that throws is a bug and ends the process, like any unhandled exception.</remarks>
internal sealed class ThreadPoolScheduler : IWorkScheduler
{
    private readonly BulkWork _bulk = new();

    public Task RunAsync(Action work) => _bulk.RunAsync(() =>
    {
        work();
        return Task.CompletedTask;
    });

    public Task RunAsync(Func<Task> work) => _bulk.RunAsync(work);

    public void NoteRequest() => _bulk.NoteRequest();

    public void Start(Func<Task> work) => ThreadPool.UnsafeQueueUserWorkItem(
        static async void (start) => await start(), work, preferLocal: false);
}
