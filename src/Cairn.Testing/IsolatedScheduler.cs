using System.Globalization;
using Cairn.Primitives.Scheduling;
using Microsoft.Extensions.Logging;

namespace Cairn.Testing;

/// <summary>Runs a server's work on the thread pool, with the invariant culture and without the caller's context.</summary>
/// <remarks>Failure: an exception from background work is logged. It must not end the process, which belongs to the tests.</remarks>
internal sealed class IsolatedScheduler(ILogger logger) : IWorkScheduler
{
    public static Task<T> Run<T>(Func<T> work)
    {
        using AsyncFlowControl suppressed = ExecutionContext.SuppressFlow();
        return Task.Run(() =>
        {
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            return work();
        });
    }

    public Task RunAsync(Action work) => Task.Run(work);

    public void Start(Func<Task> work) => _ = Run(async () =>
    {
        try
        {
            await work();
        }
        catch (Exception failure)
        {
            Log.BackgroundWorkFailed(logger, failure);
        }
    });
}
