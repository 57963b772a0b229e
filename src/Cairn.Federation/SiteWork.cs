using System.Collections.Concurrent;
using System.Text.Json;
using Cairn.Objects.Engine;
using Cairn.Primitives.Scheduling;
using Microsoft.Extensions.Logging;

namespace Cairn.Federation;

/// <summary>Runs the loops of a site, and knows which of them fail.</summary>
/// <remarks>
/// Failure: a step that fails is tried again after a pause that doubles, with jitter. That is the circuit breaker towards a site:
/// nothing is sent during the pause, and the next step is the probe.
/// Concurrency: any caller.
/// </remarks>
internal sealed class SiteWork(StoreEnvironment environment, ILogger logger) : IAsyncDisposable
{
    /// <summary>The limit is also the longest time until a site that has returned is served again.</summary>
    private static readonly Backoff Retries = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(4));

    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<Task, bool> _running = new();
    private readonly ConcurrentDictionary<string, string> _problems = new(StringComparer.Ordinal);

    public CancellationToken Stopping => _stopping.Token;

    /// <summary>A sentence for each loop whose last step failed.</summary>
    public IEnumerable<string> Problems => _problems.Select(problem => $"{problem.Key}: {problem.Value}").Order(StringComparer.Ordinal);

    /// <summary>What drives or other sites can do to a step, as opposed to a defect.</summary>
    public static bool IsExpected(Exception failure) => failure is IOException or InvalidDataException or JsonException;

    public string? FindProblem(string name) => _problems.GetValueOrDefault(name);

    /// <summary>The pause after so many failures in a row.</summary>
    public TimeSpan PauseAfter(int failures)
    {
        double share = 0.5 + (environment.Entropy.NextUInt64() % 512 / 1024.0);
        return Retries.After(failures) * share;
    }

    /// <summary>Starts a loop that ends with the site.</summary>
    public void Loop(string name, Func<CancellationToken, ValueTask<TimeSpan?>> step) => Start(stopping => LoopAsync(name, step, stopping));

    /// <param name="name">The work, as the start of a sentence.</param>
    /// <param name="step">Returns the pause before the next step; null: nothing is left.</param>
    /// <param name="stopping">Ends the loop, without an exception.</param>
    public async Task LoopAsync(string name, Func<CancellationToken, ValueTask<TimeSpan?>> step, CancellationToken stopping)
    {
        int failures = 0;
        for (TimeSpan? pause = TimeSpan.Zero; pause is not null && !stopping.IsCancellationRequested;)
        {
            try
            {
                await Task.Delay(pause.Value, environment.Time, stopping);
                pause = await step(stopping);
                failures = 0;
                Note(name, null);
            }
            catch (Exception failure) when (!stopping.IsCancellationRequested)
            {
                Note(name, failure);
                pause = PauseAfter(++failures);
            }
            catch (Exception) when (stopping.IsCancellationRequested)
            {
                // Whatever was cut off is done again after the next start.
                break;
            }
        }

        Forget(name);
    }

    /// <summary>The work has ended, and its problem with it.</summary>
    public void Forget(string name) => _problems.TryRemove(name, out _);

    /// <summary>Starts work that nobody awaits. It ends with the site.</summary>
    public void Start(Func<CancellationToken, Task> work)
    {
        TaskCompletionSource ended = new();
        _running[ended.Task] = true;
        environment.Work.Start(async () =>
        {
            try
            {
                _stopping.Token.ThrowIfCancellationRequested();
                await work(_stopping.Token);
            }
            catch (Exception) when (_stopping.IsCancellationRequested)
            {
                // Whatever was cut off is done again after the next start.
                return;
            }
            finally
            {
                _running.TryRemove(ended.Task, out _);
                ended.SetResult();
            }
        });
    }

    /// <summary>Notes how a piece of work has ended; null: well.</summary>
    public void Note(string name, Exception? failure)
    {
        if (failure is null)
        {
            if (_problems.TryRemove(name, out _))
            {
                Log.WorkGoesOn(logger, name);
            }
        }
        else if (!_problems.TryAdd(name, failure.Message) && IsExpected(failure))
        {
            _problems[name] = failure.Message;
        }
        else if (IsExpected(failure))
        {
            Log.WorkFails(logger, name, failure.Message);
        }
        else
        {
            Log.WorkBroke(logger, failure, name);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _stopping.Cancel();
        while (_running.Keys.FirstOrDefault() is { } running)
        {
            await running;
        }
    }
}
