using System.Collections.Concurrent;
using System.Diagnostics;
using Cairn.Operator.Connections;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;
using Microsoft.Extensions.Logging;

namespace Cairn.Operator;

/// <summary>Watches the resources and runs their reconcilers for one term of leadership.</summary>
/// <remarks>Failure: every watch begins with all existing resources, so a change during an outage is not missed.</remarks>
internal sealed class ControlLoop(
    ResourceClient resources, IReadOnlyList<IReconciler> reconcilers, OperatorMetrics metrics, ILogger logger)
{
    // An idle worker is only a waiting task, so there can be enough of them for more stores than any cluster has.
    private const int MaxHangingStores = 256;
    private const int WorkersPerKind = MaxHangingStores * WorkQueue.MaxPassesPerStore;

    private static readonly TimeSpan WatchPause = TimeSpan.FromSeconds(2);

    private readonly Dictionary<ResourceKind, WorkQueue> _queues =
        reconcilers.ToDictionary(reconciler => reconciler.Kind, _ => new WorkQueue(TimeProvider.System));

    // The resources that the latest pass over each resource has read.
    private readonly ConcurrentDictionary<ResourceKey, ResourceKey[]> _dependencies = [];

    private readonly WorkQueue _sweeps = new(TimeProvider.System);
    private readonly StoreSweeper _sweeper = new(resources);

    /// <summary>Runs until it is canceled, and returns when no pass is running anymore.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        metrics.SetLeader(true);
        List<Task> loops =
        [
            RepeatAsync(() => ScheduleSweepsAsync(cancellationToken)),
            .. Enumerable.Range(0, MaxHangingStores).Select(_ => RepeatAsync(() => SweepAsync(cancellationToken))),
        ];
        foreach (IReconciler reconciler in reconcilers)
        {
            loops.AddRange(resources.Scopes.Select(scope => RepeatAsync(() => WatchAsync(reconciler.Kind, scope, cancellationToken))));
            loops.AddRange(Enumerable.Range(0, WorkersPerKind).Select(_ => RepeatAsync(() => WorkAsync(reconciler, cancellationToken))));
        }

        await Task.WhenAll(loops);
        metrics.SetLeader(false);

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

                    if (!ResourceKind.Dependents.Contains(kind))
                    {
                        _sweeps.Add(key);
                    }
                    else if (isGone && StoreReference.Find(resource) is { } store)
                    {
                        _sweeps.Add(store);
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
            metrics.Add(OperatorMetrics.WatchFailures, kind);
            Log.WatchFailed(logger, kind.Plural, ApiCalls.Describe(failure));
        }

        await Task.Delay(WatchPause, cancellationToken);
    }

    // No watch reports a store whose resource was deleted while no operator was running.
    private async Task ScheduleSweepsAsync(CancellationToken cancellationToken)
    {
        TimeSpan delay = Reconciliation.Resync;
        try
        {
            foreach (ResourceKey store in await new SavedConnections(resources).ListAsync(cancellationToken))
            {
                _sweeps.Add(store);
            }
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            Log.WatchFailed(logger, "the saved connections", ApiCalls.Describe(failure));
            delay = WatchPause;
        }

        await Task.Delay(delay, cancellationToken);
    }

    private async Task SweepAsync(CancellationToken cancellationToken)
    {
        ResourceKey store = await _sweeps.TakeAsync(cancellationToken);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Reconciliation.Timeout);
        try
        {
            await _sweeper.SweepAsync(store, OnRevoked, limit.Token);
            _sweeps.Complete(store, delay: null);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            metrics.Add(OperatorMetrics.SweepFailures, store.Kind);
            string secret = SavedConnections.GetName(store);
            Log.SweepFailed(logger, store, ApiCalls.Describe(failure), resources.OwnNamespace, secret);
            _sweeps.Fail(store);
        }

        // A new resource of the same name may have written its role just before the sweep removed it.
        void OnRevoked(ResourceKey owner)
        {
            Log.Revoked(logger, owner);
            _queues[owner.Kind].Add(owner);
        }
    }

    private async Task WorkAsync(IReconciler reconciler, CancellationToken cancellationToken)
    {
        WorkQueue queue = _queues[reconciler.Kind];
        ResourceKey key = await queue.TakeAsync(cancellationToken);
        long startedAt = Stopwatch.GetTimestamp();
        try
        {
            _dependencies.TryRemove(key, out _);
            if (await resources.FindAsync(key, cancellationToken) is not { } resource)
            {
                // The previous pass may have issued a key after the sweep that the deletion started.
                if (queue.FindStore(key) is { } store)
                {
                    _sweeps.Add(store);
                }

                metrics.Forget(key);
                queue.Complete(key, delay: null);
                return;
            }

            Reconciliation pass = new(resource, resources, DependOn, logger);
            TimeSpan? delay = await TryReconcileAsync(reconciler, pass, cancellationToken);
            await pass.SaveStatusAsync(cancellationToken);
            metrics.Observe(pass.Resource);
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
        finally
        {
            metrics.Add(OperatorMetrics.Passes, key.Kind);
            metrics.Add(OperatorMetrics.PassSeconds, key.Kind, Stopwatch.GetElapsedTime(startedAt).TotalSeconds);
        }

        metrics.Add(OperatorMetrics.PassFailures, key.Kind);
        queue.Fail(key);

        void DependOn(ResourceKey other) => _dependencies.AddOrUpdate(key, [other], (_, earlier) => [.. earlier, other]);
    }

    private static async Task<TimeSpan?> TryReconcileAsync(IReconciler reconciler, Reconciliation pass, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Reconciliation.Timeout);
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
