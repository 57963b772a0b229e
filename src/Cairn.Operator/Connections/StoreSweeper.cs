using System.Collections.Concurrent;
using System.Diagnostics;
using Cairn.Client.Admin;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;
using k8s;
using k8s.Models;

namespace Cairn.Operator.Connections;

/// <summary>Revokes the keys and roles whose resources have disappeared without a cleanup, or moved to another store.</summary>
/// <remarks>
/// Purpose: a tenant can remove a finalizer, and a store can be offline when its resources are deleted.
/// Invariants: only what this cluster has issued to a managed namespace is revoked. The store is read before the
/// resources are, so a key never looks abandoned merely because its resource is new.
/// </remarks>
internal sealed class StoreSweeper(ResourceClient resources)
{
    private readonly SavedConnections _connections = new(resources);

    // For each store whose resource is gone, the version of its connection and when that was first seen.
    private readonly ConcurrentDictionary<ResourceKey, (string Version, long Since)> _gone = [];

    /// <summary>Sweeps one store, and removes its saved connection if nothing needs it anymore.</summary>
    public async Task SweepAsync(ResourceKey store, Action<ResourceKey> onRevoked, CancellationToken cancellationToken)
    {
        if (await _connections.FindAsync(store, cancellationToken) is not { } saved)
        {
            _gone.TryRemove(store, out _);
            return;
        }

        // A pass that began before the store's resource was deleted can issue a key until that pass times out.
        bool isGone = await resources.FindAsync(store, cancellationToken) is null;
        bool isQuiet = isGone && MeasureAbsence(store, saved) > Reconciliation.Timeout;
        if (isGone && store.Kind == ResourceKind.Store && await IsStoppedAsync(store, cancellationToken))
        {
            // If the volumes are used again, the new Store is swept as soon as it is ready.
            await RemoveAsync();
            return;
        }

        using AdminClient admin = new(SavedConnections.ReadOptions(saved));
        List<Resource> existing = await RevokeAsync(admin, onRevoked, cancellationToken);
        bool sharesAccess = SavedConnections.FindSuccessor(store, saved) is { } successor
            && await RevokeLeftBehindAsync(admin, successor, existing, onRevoked, cancellationToken);
        if (isQuiet && !sharesAccess && !existing.Any(resource => StoreReference.Find(resource) == store))
        {
            await RemoveAsync();
        }

        Task RemoveAsync()
        {
            _gone.TryRemove(store, out _);
            return _connections.RemoveAsync(saved, cancellationToken);
        }
    }

    // The keys of older operators name no cluster, but their policies have the UIDs of their Buckets.
    private static bool IsIssuedHere(KeyReport key, string cluster, List<Resource> existing)
    {
        if (IssuedPolicy.FindCluster(key.Policy) is { } issuer)
        {
            return issuer == cluster;
        }

        string policy = key.Policy?.GetRawText() ?? "";
        return existing.Any(resource => policy.Contains(resource.Uid, StringComparison.Ordinal));
    }

    /// <returns>The resources that refer to any store.</returns>
    private async Task<List<Resource>> RevokeAsync(
        AdminClient admin, Action<ResourceKey> onRevoked, CancellationToken cancellationToken)
    {
        string cluster = await resources.GetClusterIdAsync(cancellationToken);
        KeyReport[] keys = await admin.ListKeysAsync(cancellationToken);
        RoleReport[] roles = await IssuedRoles.TryListAsync(admin, cancellationToken) ?? [];
        List<Resource> existing = [];
        foreach (ResourceKind kind in ResourceKind.Dependents)
        {
            existing.AddRange(await resources.ListAsync(kind, cancellationToken));
        }

        ILookup<ResourceKey, Resource> named = existing.ToLookup(resource => resource.Key);
        foreach (KeyReport key in keys)
        {
            if (IssuedKeys.FindResource(key) is not { } owner || !resources.Manages(owner.Namespace))
            {
                continue;
            }

            bool isAbandoned = !named[owner].Any(resource => IssuedKeys.BelongsTo(key, resource.Uid))
                && IsIssuedHere(key, cluster, existing);
            if (isAbandoned && await IssuedKeys.RevokeAsync(admin, key, cluster, cancellationToken))
            {
                onRevoked(owner);
            }
        }

        foreach (RoleReport role in roles)
        {
            if (IssuedRoles.FindResource(role, cluster) is { } owner
                && resources.Manages(owner.Namespace)
                && !named[owner].Any(resource => role.Description == IssuedRoles.Describe(resource)))
            {
                await IssuedRoles.RemoveAsync(admin, role, cancellationToken);
                onRevoked(owner);
            }
        }

        return existing;
    }

    /// <summary>Revokes what the resources of an ExternalStore were given in the store that it formerly led to.</summary>
    /// <remarks>
    /// What the present store has too is spared. The two may be sites that share their keys and roles, and a revocation
    /// would then reach both.
    /// </remarks>
    /// <returns>Whether something was spared.</returns>
    private async Task<bool> RevokeLeftBehindAsync(
        AdminClient former, ResourceKey successor, List<Resource> existing, Action<ResourceKey> onRevoked,
        CancellationToken cancellationToken)
    {
        List<Resource> moved = existing.FindAll(resource => StoreReference.Find(resource) == successor);
        if (moved.Count == 0 || await _connections.FindAsync(successor, cancellationToken) is not { } saved)
        {
            return moved.Count > 0;
        }

        // The former store is read first, so that a key which has just been issued is not missed in the present one.
        string cluster = await resources.GetClusterIdAsync(cancellationToken);
        KeyReport[] keys = await former.ListKeysAsync(cancellationToken);
        RoleReport[] roles = await IssuedRoles.TryListAsync(former, cancellationToken) ?? [];
        using AdminClient present = new(SavedConnections.ReadOptions(saved));
        HashSet<string> presentKeys = [.. (await present.ListKeysAsync(cancellationToken)).Select(key => key.AccessKey)];
        RoleReport[] presentRoles = await IssuedRoles.TryListAsync(present, cancellationToken) ?? [];
        bool hasSpared = false;
        foreach (KeyReport key in keys)
        {
            if (moved.Find(resource => IssuedKeys.BelongsTo(key, resource.Uid)) is not { } owner)
            {
                continue;
            }

            if (presentKeys.Contains(key.AccessKey))
            {
                hasSpared = true;
            }
            else if (await IssuedKeys.RevokeAsync(former, key, cluster, cancellationToken))
            {
                onRevoked(owner.Key);
            }
        }

        foreach (RoleReport role in roles)
        {
            if (moved.Find(resource => role.Description == IssuedRoles.Describe(resource)) is not { } owner)
            {
                continue;
            }

            if (presentRoles.Any(other => other.Name == role.Name && other.Created == role.Created))
            {
                hasSpared = true;
            }
            else
            {
                await IssuedRoles.RemoveAsync(former, role, cancellationToken);
                onRevoked(owner.Key);
            }
        }

        return hasSpared;
    }

    private TimeSpan MeasureAbsence(ResourceKey store, V1Secret saved)
    {
        if (!_gone.TryGetValue(store, out var seen) || seen.Version != saved.ResourceVersion())
        {
            seen = (saved.ResourceVersion(), Stopwatch.GetTimestamp());
            _gone[store] = seen;
        }

        return Stopwatch.GetElapsedTime(seen.Since);
    }

    // A Store that was deleted with --cascade=orphan keeps its Service and still runs.
    private async Task<bool> IsStoppedAsync(ResourceKey store, CancellationToken cancellationToken)
    {
        ICoreV1Operations api = resources.Kubernetes.CoreV1;
        try
        {
            Task<V1Service> read =
                api.ReadNamespacedServiceAsync(store.Name, store.Namespace, cancellationToken: cancellationToken);
            return await read.OrNullAsync() is null;
        }
        catch (Exception failure) when (ApiCalls.IsForbidden(failure))
        {
            // The operator's Role may have been deleted with the namespace.
            Task<V1Namespace> read = api.ReadNamespaceAsync(store.Namespace, cancellationToken: cancellationToken);
            return await read.OrNullAsync() is null;
        }
    }
}
