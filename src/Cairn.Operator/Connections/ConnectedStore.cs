using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Connections;

/// <summary>The clients and access rules of a Store or an ExternalStore, for one pass.</summary>
internal sealed class ConnectedStore(ResourceKey key, S3ClientOptions options, StoreRules rules) : IDisposable
{
    public ResourceKey Key => key;

    public S3ClientOptions Options => options;

    public S3Client S3 { get; } = new(options);

    public AdminClient Admin { get; } = new(options);

    public ServiceAccountOptions? ServiceAccounts => rules.ServiceAccounts;

    /// <summary>Why the saved connection is in use, or null. A saved connection only takes access away.</summary>
    public ResourceException? Problem { get; private init; }

    /// <summary>Runs a pass against the store that its resource refers to, and returns the time to the next.</summary>
    /// <remarks>
    /// Failure: a deletion waits for the store while the store's resource exists. Otherwise it finishes after one
    /// attempt, and leaves the revocation to <see cref="StoreSweeper"/>.
    /// </remarks>
    public static async Task<TimeSpan> RunAsync(
        Reconciliation pass,
        StoreReference reference,
        Func<ConnectedStore, Task<TimeSpan>> applyAsync,
        CancellationToken cancellationToken)
    {
        ResourceKey key = reference.Resolve(pass.Resource.Namespace);
        Resource? resource = await pass.FindAsync(key, cancellationToken);
        ResourceException? problem = null;
        try
        {
            using ConnectedStore store = await OpenAsync(pass, key, resource, cancellationToken);
            problem = store.Problem;
            return await applyAsync(store);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested && !ApiCalls.IsConflict(failure))
        {
            if (pass.Resource.IsDeleted && resource is not { IsDeleted: false })
            {
                string message = $"{key} is gone, and the store was not changed. {ApiCalls.Describe(failure)}";
                await pass.RecordEventAsync("CleanupSkipped", message, isWarning: true, cancellationToken);
                await pass.RemoveFinalizerAsync(cancellationToken);
                return Reconciliation.Resync;
            }

            if (problem is not null)
            {
                throw problem;
            }

            throw;
        }
    }

    public NamespaceAccess GetAccess(string space) => new(rules.Access ?? [], space);

    /// <summary>Ends a pass that has only the saved connection before it creates anything.</summary>
    public void RequireReady()
    {
        if (Problem is not null)
        {
            throw Problem;
        }
    }

    public void Dispose()
    {
        S3.Dispose();
        Admin.Dispose();
    }

    private static async Task<ConnectedStore> OpenAsync(
        Reconciliation pass, ResourceKey key, Resource? store, CancellationToken cancellationToken)
    {
        try
        {
            S3ClientOptions options =
                await ReadAddress(key, store).ReadOptionsAsync(pass.Kubernetes, key.Namespace, cancellationToken);
            return new(key, options, store!.ReadSpec<StoreRules>());
        }
        catch (Exception failure) when (failure is ResourceException || ApiCalls.IsForbidden(failure))
        {
            if (await new SavedConnections(pass.Resources).FindAsync(key, cancellationToken) is not { } saved)
            {
                throw;
            }

            StoreRules rules = store?.ReadSpec<StoreRules>() ?? SavedConnections.ReadRules(saved);
            return new(key, SavedConnections.ReadOptions(saved), rules)
            {
                Problem = failure as ResourceException ?? new("StoreNotReady", ApiCalls.Describe(failure)),
            };
        }
    }

    private static StoreAddress ReadAddress(ResourceKey key, Resource? store)
    {
        if (store is not { IsDeleted: false })
        {
            throw new ResourceException(
                "StoreNotFound", $"spec.store: There is no {key} in the namespaces that the operator manages.");
        }

        // An ExternalStore that is not ready cannot be used, whereas a Store also serves while it is not ready.
        bool isExternal = key.Kind == ResourceKind.ExternalStore;
        StoreAddress address = isExternal ? store.ReadSpec<StoreAddress>() : store.ReadStatus<StoreAddress>();
        if (address.Endpoint is null || (isExternal && !store.IsReady))
        {
            throw new ResourceException("StoreNotReady", $"spec.store: {key} is not ready. Its conditions show why.");
        }

        return address;
    }
}
