using System.Runtime.CompilerServices;

namespace Cairn.Primitives.Scheduling;

/// <summary>Awaits tasks whose outcome is examined later.</summary>
public static class TaskOutcomes
{
    /// <summary>Waits for a task without throwing its exception, and continues on the caller's scheduler.</summary>
    public static ConfiguredTaskAwaitable WithoutThrowing(this Task task) =>
        task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
}
