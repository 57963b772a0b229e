using System.Diagnostics;
using Xunit;

namespace Cairn.FunctionalTests.Damage;

/// <summary>Waits for a node to do something by itself.</summary>
internal static class Waiting
{
    /// <summary>It only guards against a hang, and outlasts several backoffs of healing.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Calls the function until it returns null, and otherwise fails with the last obstacle that it has returned.</summary>
    /// <param name="findObstacleAsync">The function.</param>
    /// <param name="knownDelay">A fixed delay of the node, which does not count toward the limit.</param>
    public static async Task UntilAsync(Func<Task<string?>> findObstacleAsync, TimeSpan knownDelay = default)
    {
        var clock = Stopwatch.StartNew();
        while (await findObstacleAsync() is { } obstacle)
        {
            if (clock.Elapsed > knownDelay + Limit)
            {
                Assert.Fail(obstacle);
            }

            // The pauses grow, so that a case that hangs leaves the processor to the others.
            await Task.Delay(MinPause + (clock.Elapsed / 8));
        }
    }
}
