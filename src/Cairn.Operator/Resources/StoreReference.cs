namespace Cairn.Operator.Resources;

/// <summary>The field spec.store of a Bucket, an AccessKey or a ServiceAccountRole.</summary>
internal sealed record StoreReference(string Name, string? Namespace = null, string? Kind = null)
{
    /// <summary>Returns the store that a resource refers to, or null if it names none or its spec is unreadable.</summary>
    public static ResourceKey? Find(Resource resource)
    {
        try
        {
            return resource.ReadSpec<ReferringSpec>().Store?.Resolve(resource.Namespace);
        }
        catch (ResourceException)
        {
            // The pass over the resource reports the problem.
            return null;
        }
    }

    public ResourceKey Resolve(string ownNamespace) =>
        new(Kind == ResourceKind.ExternalStore.Name ? ResourceKind.ExternalStore : ResourceKind.Store, Namespace ?? ownNamespace, Name);

    private sealed record ReferringSpec(StoreReference? Store);
}
