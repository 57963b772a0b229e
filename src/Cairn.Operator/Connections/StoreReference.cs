using Cairn.Operator.Resources;

namespace Cairn.Operator.Connections;

/// <summary>The field spec.store of a Bucket or an AccessKey.</summary>
internal sealed record StoreReference(string Name, string? Namespace = null, string? Kind = null)
{
    public ResourceKey Resolve(string ownNamespace) =>
        new(Kind == ResourceKind.ExternalStore.Name ? ResourceKind.ExternalStore : ResourceKind.Store, Namespace ?? ownNamespace, Name);
}
