using Cairn.Primitives.Scheduling;

namespace Cairn.Primitives.Jobs;

/// <summary>Decides how a job waits between its steps, and who reports its failures.</summary>
public sealed record JobPolicy
{
    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1));

    public static JobPolicy Default { get; } = new();

    /// <summary>Returns the delay before the next attempt, given the number of consecutive failures.</summary>
    public Func<int, TimeSpan> RetryDelay { get; init; } = static failures => Retries.After(failures);

    /// <summary>Replaces the plain delay after a successful step, for a job that can be woken early. Retries are never woken.</summary>
    public Func<TimeSpan, CancellationToken, Task>? WaitAsync { get; init; }

    /// <summary>Receives the exception of every failed step, and null when the job recovers. It must not throw.</summary>
    /// <remarks>
    /// Set this if the job's owner has its own health reporting, as sites and tables do. The job then logs no failed steps, and its
    /// status shows the error but never the state Failing, so that one problem does not raise two alerts.
    /// </remarks>
    public Action<Exception?>? Report { get; init; }
}
