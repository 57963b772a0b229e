using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;

namespace Cairn.Operator.Connections;

/// <summary>The clients and access rules of a Store or an ExternalStore, for one pass.</summary>
internal sealed class ConnectedStore(ResourceKey key, S3ClientOptions options, AccessRule[] rules) : IDisposable
{
    public ResourceKey Key => key;

    public S3ClientOptions Options => options;

    public S3Client S3 { get; } = new(options);

    public AdminClient Admin { get; } = new(options);

    /// <summary>Connects to the store that a resource refers to.</summary>
    /// <returns>Null if the resource is being deleted and its store is gone, so that nothing can be cleaned up.</returns>
    public static async Task<ConnectedStore?> OpenAsync(Reconciliation pass, StoreReference reference, CancellationToken cancellationToken)
    {
        ResourceKey key = reference.Resolve(pass.Resource.Namespace);
        if (await pass.FindAsync(key, cancellationToken) is not { IsDeleted: false } store)
        {
            if (!pass.Resource.IsDeleted)
            {
                throw new ResourceException("StoreNotFound", $"spec.store: There is no {key} in the namespaces that the operator manages.");
            }

            await pass.RecordEventAsync("CleanupSkipped", $"{key} is gone, so it was not changed.", isWarning: true, cancellationToken);
            return null;
        }

        // An ExternalStore that is not ready cannot be used, whereas a Store also serves while it is not ready.
        bool isExternal = key.Kind == ResourceKind.ExternalStore;
        StoreAddress address = isExternal ? store.ReadSpec<StoreAddress>() : store.ReadStatus<StoreAddress>();
        if (address.Endpoint is null || (isExternal && !store.IsReady))
        {
            throw new ResourceException("StoreNotReady", $"spec.store: {key} is not ready. Its conditions show why.");
        }

        S3ClientOptions options = await address.ReadOptionsAsync(pass.Kubernetes, key.Namespace, cancellationToken);
        return new ConnectedStore(key, options, store.ReadSpec<RuleList>().Access ?? []);
    }

    public NamespaceAccess GetAccess(string space) => new(rules, space);

    public void Dispose()
    {
        S3.Dispose();
        Admin.Dispose();
    }

    private sealed record RuleList(AccessRule[]? Access);
}
