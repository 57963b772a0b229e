using System.Runtime.CompilerServices;
using System.Text.Json;
using k8s;
using k8s.Models;
using static Cairn.Operator.Resources.ResourceKind;

namespace Cairn.Operator.Resources;

/// <summary>Reads, watches and changes custom resources. It has no cache, so no decision rests on an old copy.</summary>
/// <param name="client">The connection to the API server.</param>
/// <param name="namespaces">The managed namespaces. An empty list means all of them.</param>
/// <param name="ownNamespace">The namespace in which the operator runs.</param>
internal sealed class ResourceClient(IKubernetes client, IReadOnlyList<string> namespaces, string ownNamespace)
{
    private const int WatchSeconds = 600;
    private const string Version = ResourceKind.Version;

    private string? _clusterId;

    public IKubernetes Kubernetes => client;

    public string OwnNamespace => ownNamespace;

    /// <summary>The namespaces that need a watch each. Null stands for the whole cluster.</summary>
    public IReadOnlyList<string?> Scopes { get; } = namespaces.Count == 0 ? [null] : [.. namespaces.Distinct()];

    public bool Manages(string space) => namespaces.Count == 0 || namespaces.Contains(space);

    /// <summary>Returns null if the resource does not exist in a managed namespace.</summary>
    public async Task<Resource?> FindAsync(ResourceKey key, CancellationToken cancellationToken)
    {
        if (!Manages(key.Namespace))
        {
            return null;
        }

        object? json = await client.CustomObjects.GetNamespacedCustomObjectAsync(
            Group, Version, key.Namespace, key.Kind.Plural, key.Name, cancellationToken).OrNullAsync();
        return json is null ? null : new Resource(key.Kind, (JsonElement)json);
    }

    /// <summary>Lists the resources in the managed namespaces. A kind without a definition has none.</summary>
    public async Task<List<Resource>> ListAsync(ResourceKind kind, CancellationToken cancellationToken)
    {
        object? json = await client.CustomObjects
            .ListClusterCustomObjectAsync(Group, Version, kind.Plural, cancellationToken: cancellationToken)
            .OrNullAsync();
        if (json is not JsonElement list)
        {
            return [];
        }

        IEnumerable<Resource> all = list.GetProperty("items").EnumerateArray().Select(item => new Resource(kind, item));
        return [.. all.Where(resource => Manages(resource.Namespace))];
    }

    /// <summary>Identifies this Kubernetes cluster among those that share a store.</summary>
    /// <remarks>The namespace kube-system cannot be deleted, so its UID lasts as long as the cluster.</remarks>
    public async Task<string> GetClusterIdAsync(CancellationToken cancellationToken)
    {
        if (_clusterId is null)
        {
            V1Namespace system =
                await client.CoreV1.ReadNamespaceAsync("kube-system", cancellationToken: cancellationToken);
            _clusterId = system.Uid();
        }

        return _clusterId;
    }

    /// <summary>Reports every existing resource and then every change, until the server ends the watch.</summary>
    public async IAsyncEnumerable<(Resource Resource, bool IsGone)> WatchAsync(
        ResourceKind kind, string? scope, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // A connection that died silently would never deliver the server's end of the watch.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(TimeSpan.FromSeconds(WatchSeconds * 1.1));

        // Version 0 starts from the server's cache, which also works with an etcd that cannot confirm that the cache is current.
        // Without onError, the library would drop the server's errors.
        IAsyncEnumerable<(WatchEventType, object)> events = scope is null
            ? client.CustomObjects.WatchListClusterCustomObjectAsync(
                Group, Version, kind.Plural,
                resourceVersion: "0", timeoutSeconds: WatchSeconds, onError: failure => throw failure, cancellationToken: limit.Token)
            : client.CustomObjects.WatchListNamespacedCustomObjectAsync(
                Group, Version, scope, kind.Plural,
                resourceVersion: "0", timeoutSeconds: WatchSeconds, onError: failure => throw failure, cancellationToken: limit.Token);
        await foreach ((WatchEventType type, object json) in events)
        {
            if (type is WatchEventType.Added or WatchEventType.Modified or WatchEventType.Deleted)
            {
                yield return (new Resource(kind, (JsonElement)json), type == WatchEventType.Deleted);
            }
        }
    }

    /// <summary>Replaces the status. It fails with a conflict if the resource has changed since it was read.</summary>
    public async Task<Resource> PutStatusAsync(Resource resource, object status, CancellationToken cancellationToken)
    {
        (ResourceKind kind, string space, string name) = resource.Key;
        V1Patch patch = BuildPatch(resource, "/status", status);
        return new Resource(kind, (JsonElement)await client.CustomObjects.PatchNamespacedCustomObjectStatusAsync(
            patch, Group, Version, space, kind.Plural, name, cancellationToken: cancellationToken));
    }

    /// <summary>Replaces the finalizers. It fails with a conflict if the resource has changed since it was read.</summary>
    public async Task<Resource> PutFinalizersAsync(Resource resource, string[] finalizers, CancellationToken cancellationToken)
    {
        (ResourceKind kind, string space, string name) = resource.Key;
        V1Patch patch = BuildPatch(resource, "/metadata/finalizers", finalizers);
        return new Resource(kind, (JsonElement)await client.CustomObjects.PatchNamespacedCustomObjectAsync(
            patch, Group, Version, space, kind.Plural, name, cancellationToken: cancellationToken));
    }

    private static V1Patch BuildPatch(Resource resource, string path, object value)
    {
        object[] operations =
        [
            new { op = "replace", path = "/metadata/resourceVersion", value = resource.ResourceVersion },
            new { op = "add", path, value },
        ];
        return new V1Patch(JsonSerializer.Serialize(operations), V1Patch.PatchType.JsonPatch);
    }
}
