using System.Collections.Concurrent;
using System.Text.Json;
using Cairn.Primitives.Jobs;
using Cairn.Primitives.Scheduling;

namespace Cairn.Federation;

/// <summary>Owns the background work of a site, and collects its current problems for the site's status.</summary>
/// <remarks>
/// Failure: a failed step is retried with exponential backoff and jitter. This acts as the circuit breaker for another site: nothing
/// is sent during the delay, and the next step is the probe. An offline site is an expected condition, so failures are reported as
/// problems of the site and not as failing jobs.
/// Concurrency: any caller.
/// </remarks>
internal sealed class SiteWork : IAsyncDisposable
{
    /// <summary>The maximum is also the longest time until replication resumes with a site that is back online.</summary>
    private static readonly Backoff Retries = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(4));

    private readonly SiteParts _parts;
    private readonly BackgroundWork _background;
    private readonly ConcurrentDictionary<string, string> _problems = new(StringComparer.Ordinal);

    public SiteWork(SiteParts parts)
    {
        _parts = parts;
        _background = new BackgroundWork(parts.Environment.Work, OnUnhandled);
        Stopping = _background.Stopping;
    }

    /// <summary>Is cancelled when the site stops. Requests that are still in flight may read it after disposal.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>One sentence for each activity whose last attempt failed.</summary>
    public IEnumerable<string> Problems => _problems.Select(problem => $"{problem.Key}: {problem.Value}").Order(StringComparer.Ordinal);

    /// <summary>Returns true for failures that drives or other sites can cause, and false for those that indicate a bug.</summary>
    public static bool IsExpected(Exception failure) => failure is IOException or InvalidDataException or JsonException;

    public string? FindProblem(string activity) => _problems.GetValueOrDefault(activity);

    /// <summary>Returns the delay after this many consecutive failures.</summary>
    public TimeSpan PauseAfter(int failures)
    {
        double share = 0.5 + (_parts.Environment.Entropy.NextUInt64() % 512 / 1024.0);
        return Retries.After(failures) * share;
    }

    /// <summary>Starts a job that ends when the site stops. RunJobAsync describes the parameters.</summary>
    public void StartJob(string name, string activity, Func<CancellationToken, ValueTask<TimeSpan?>> step) =>
        Start(stopping => RunJobAsync(name, activity, step, stopping));

    /// <summary>Runs a job as one of the store's jobs, and records its failures as problems of the site.</summary>
    /// <param name="name">The name in the list of jobs.</param>
    /// <param name="activity">Describes the work in problems and log lines, as the start of a sentence.</param>
    /// <param name="step">Returns the delay before the next step, or null when done.</param>
    /// <param name="stopping">Ends the job without an exception.</param>
    public async Task RunJobAsync(
        string name, string activity, Func<CancellationToken, ValueTask<TimeSpan?>> step, CancellationToken stopping)
    {
        JobPolicy policy = new() { RetryDelay = PauseAfter, Report = failure => Note(activity, failure) };
        await _parts.Store.Jobs.All.RunAsync(name, policy, step, stopping);
        Forget(activity);
    }

    /// <summary>Removes the problem of an activity that has ended.</summary>
    public void Forget(string activity) => _problems.TryRemove(activity, out _);

    /// <summary>Starts work that its caller does not await. Disposal cancels the work and waits for it.</summary>
    public void Start(Func<CancellationToken, Task> work) => _background.Start(work);

    /// <summary>Runs work for a caller outside the site. Disposal cancels the work and waits for it.</summary>
    public Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancellationToken) =>
        _background.RunAsync(work, cancellationToken);

    /// <summary>Records the outcome of an attempt: its exception, or null if it succeeded.</summary>
    public void Note(string activity, Exception? failure)
    {
        if (failure is null)
        {
            if (_problems.TryRemove(activity, out _))
            {
                Log.WorkGoesOn(_parts.Logger, activity);
            }
        }
        else if (!_problems.TryAdd(activity, failure.Message) && IsExpected(failure))
        {
            _problems[activity] = failure.Message;
        }
        else if (IsExpected(failure))
        {
            Log.WorkFails(_parts.Logger, activity, failure.Message);
        }
        else
        {
            Log.WorkBroke(_parts.Logger, failure, activity);
        }
    }

    public ValueTask DisposeAsync() => _background.DisposeAsync();

    private void OnUnhandled(Exception failure)
    {
        // Work that a shutdown interrupts may fail in any way. It is repeated after the next start.
        if (!Stopping.IsCancellationRequested)
        {
            Log.WorkBroke(_parts.Logger, failure, "Background work of the site");
        }
    }
}
