using System.Runtime.CompilerServices;

namespace Cairn.TestRunner;

/// <summary>Keeps threads of the pool free for timers and continuations.</summary>
/// <remarks>
/// Purpose: a simulation, or a test that waits for its admission, holds a thread of the pool. On a busy machine the pool
/// adds threads too slowly, so the links of other tests would miss their pings and go offline.
/// </remarks>
internal static class SpareThreads
{
    /// <summary>The suite "system" has this many tests under way, and the others have two for each processor.</summary>
    private const int MaxSystemTests = 8;

    [ModuleInitializer]
    public static void Reserve()
    {
        ThreadPool.GetMinThreads(out int workers, out int completions);
        ThreadPool.SetMinThreads(workers + Math.Max(MaxSystemTests, 2 * Environment.ProcessorCount), completions);
    }
}
