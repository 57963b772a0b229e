namespace Cairn.Primitives.Scheduling;

/// <summary>Waits for work that may never end, such as a call into a device that hangs.</summary>
public static class TaskLimit
{
    /// <summary>Waits for a task up to a limit. Nothing ends a task that takes longer: it goes on without anybody waiting.</summary>
    /// <returns>False when the limit passed first.</returns>
    public static async ValueTask<bool> EndsWithinAsync(this Task task, TimeSpan limit, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(task);
        try
        {
            await task.WaitAsync(limit, time);
            return true;
        }
        catch (TimeoutException) when (!task.IsCompleted)
        {
            return false;
        }
        catch (TimeoutException)
        {
            // The task ended just after the limit, or the exception is its own. Either way its outcome counts.
            await task;
            return true;
        }
    }
}
