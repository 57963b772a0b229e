using System.Collections.Concurrent;
using Cairn.Operator.Resources;
using Microsoft.Extensions.Logging;

namespace Cairn.Operator.Control;

/// <summary>Watches the resources and runs their reconcilers for one term of leadership.</summary>
/// <remarks>Failure: every watch begins with all existing resources, so a change during an outage is not missed.</remarks>
internal sealed class Controller(ResourceClient resources, IReadOnlyList<IReconciler> reconcilers, ILogger logger)
{
    // This leaves workers for the other stores even while three stores hang.
    private const int WorkersPerKind = 4 * WorkQueue.MaxPassesPerStore;

    private static readonly TimeSpan PassTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan WatchPause = TimeSpan.FromSeconds(2);

    private readonly Dictionary<ResourceKind, WorkQueue> _queues =
        reconcilers.ToDictionary(reconciler => reconciler.Kind, _ => new WorkQueue(TimeProvider.System));

    // The resources that the latest pass over each resource has read.
    private readonly ConcurrentDictionary<ResourceKey, ResourceKey[]> _dependencies = [];

    /// <summary>Runs until it is canceled, and returns when no pass is running anymore.</summary>
    public Task RunAsync(CancellationToken cancellationToken)
    {
        List<Task> loops = [];
        foreach (IReconciler reconciler in reconcilers)
        {
            loops.AddRange(resources.Scopes.Select(scope => RepeatAsync(() => WatchAsync(reconciler.Kind, scope, cancellationToken))));
            loops.AddRange(Enumerable.Range(0, WorkersPerKind).Select(_ => RepeatAsync(() => WorkAsync(reconciler, cancellationToken))));
        }

        return Task.WhenAll(loops);

        async Task RepeatAsync(Func<Task> stepAsync)
        {
            try
            {
                while (!cancellationToken.IsCancellationRequested)
                {
                    await stepAsync();
                }
            }
            catch (Exception) when (cancellationToken.IsCancellationRequested)
            {
                // The term has ended, and the next leader repeats what was interrupted.
            }
        }
    }

    private async Task WatchAsync(ResourceKind kind, string? scope, CancellationToken cancellationToken)
    {
        Dictionary<string, (long Generation, bool IsReady)> seen = [];
        try
        {
            await foreach ((Resource resource, bool isGone) in resources.WatchAsync(kind, scope, cancellationToken))
            {
                // A pass must not trigger itself by writing the status, because that would defeat the backoff.
                ResourceKey key = resource.Key;
                bool hasChanged = !seen.Remove(resource.Uid, out var before) || isGone || before.Generation != resource.Generation;
                if (hasChanged)
                {
                    _queues[kind].Add(key, StoreReference.Find(resource));
                }

                if (hasChanged || before.IsReady != resource.IsReady)
                {
                    foreach ((ResourceKey dependent, _) in _dependencies.Where(entry => entry.Value.Contains(key)))
                    {
                        _queues[dependent.Kind].Add(dependent);
                    }
                }

                if (!isGone)
                {
                    seen[resource.Uid] = (resource.Generation, resource.IsReady);
                }
            }
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            Log.WatchFailed(logger, kind.Plural, ApiCalls.Describe(failure));
        }

        await Task.Delay(WatchPause, cancellationToken);
    }

    private async Task WorkAsync(IReconciler reconciler, CancellationToken cancellationToken)
    {
        WorkQueue queue = _queues[reconciler.Kind];
        ResourceKey key = await queue.TakeAsync(cancellationToken);
        try
        {
            _dependencies.TryRemove(key, out _);
            if (await resources.FindAsync(key, cancellationToken) is not { } resource)
            {
                queue.Complete(key, delay: null);
                return;
            }

            Reconciliation pass = new(resource, resources, DependOn, logger);
            TimeSpan? delay = await TryReconcileAsync(reconciler, pass, cancellationToken);
            await pass.SaveStatusAsync(cancellationToken);
            if (delay is not null)
            {
                queue.Complete(key, delay);
                return;
            }
        }
        catch (Exception failure) when (ApiCalls.IsConflict(failure))
        {
            // Someone changed an object during the pass. The next pass reads it again.
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            Log.PassFailed(logger, key, ApiCalls.Describe(failure));
        }

        queue.Fail(key);

        void DependOn(ResourceKey other) => _dependencies.AddOrUpdate(key, [other], (_, earlier) => [.. earlier, other]);
    }

    private static async Task<TimeSpan?> TryReconcileAsync(IReconciler reconciler, Reconciliation pass, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(PassTimeout);
        try
        {
            return await reconciler.ReconcileAsync(pass, limit.Token);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested && !ApiCalls.IsConflict(failure))
        {
            string reason = (failure as ResourceException)?.Reason ?? "ReconcileFailed";
            pass.SetCondition(Condition.Ready, isTrue: false, reason, ApiCalls.Describe(failure));
            return null;
        }
    }
}
