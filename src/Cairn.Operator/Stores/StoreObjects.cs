using System.Net;
using Cairn.Operator.Resources;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace Cairn.Operator.Stores;

/// <summary>Reads and changes the Kubernetes objects of a Store during one pass.</summary>
/// <remarks>
/// Invariants: only objects that the Store owns are changed. Each change names the version that was read, so it fails if the decision
/// was based on an older state.
/// </remarks>
internal sealed class StoreObjects(IKubernetes client, Resource store, StoreNames names)
{
    private Dictionary<string, V1StatefulSet> _sets = [];
    private Dictionary<string, V1Pod> _pods = [];

    public V1StatefulSet? FindSet(int node) => _sets.GetValueOrDefault(names.StatefulSet(node));

    public V1Pod? FindPod(int node) => _pods.GetValueOrDefault(names.Pod(node));

    public async Task ReadAsync(CancellationToken cancellationToken)
    {
        V1StatefulSetList sets = await client.AppsV1.ListNamespacedStatefulSetAsync(
            names.Namespace, labelSelector: names.Selector, cancellationToken: cancellationToken);
        V1PodList pods = await client.CoreV1.ListNamespacedPodAsync(
            names.Namespace, labelSelector: names.Selector, cancellationToken: cancellationToken);
        _sets = sets.Items.Where(set => store.Owns(set.Metadata)).ToDictionary(set => set.Name());
        HashSet<string> owners = [.. _sets.Values.Select(set => set.Uid())];
        _pods = pods.Items.Where(pod => pod.OwnerReferences()?.Any(owner => owners.Contains(owner.Uid)) == true)
            .ToDictionary(pod => pod.Name());
    }

    public async Task EnsureServicesAsync(CancellationToken cancellationToken)
    {
        await EnsureServiceAsync(names.Store, new(), cancellationToken);

        // The nodes need each other's names to become ready.
        await EnsureServiceAsync(names.NodesService, new() { ClusterIP = "None", PublishNotReadyAddresses = true }, cancellationToken);
    }

    // With maxUnavailable, Kubernetes would not count a StatefulSet whose only pod is missing.
    public async Task EnsureBudgetAsync(int minAvailable, CancellationToken cancellationToken)
    {
        V1PodDisruptionBudgetSpec spec = new() { MinAvailable = minAvailable, Selector = new() { MatchLabels = names.Labels } };
        V1PodDisruptionBudget? budget = await FindOwnAsync(
            client.PolicyV1.ReadNamespacedPodDisruptionBudgetAsync(names.Store, names.Namespace, cancellationToken: cancellationToken));
        if (budget is null)
        {
            await client.PolicyV1.CreateNamespacedPodDisruptionBudgetAsync(
                new() { Metadata = BuildMetadata(names.Store), Spec = spec }, names.Namespace, cancellationToken: cancellationToken);
        }
        else if (budget.Spec.MinAvailable?.Value != spec.MinAvailable.Value)
        {
            budget.Spec = spec;
            await client.PolicyV1.ReplaceNamespacedPodDisruptionBudgetAsync(
                budget, names.Store, names.Namespace, cancellationToken: cancellationToken);
        }
    }

    public async Task PutNodeAsync(int node, V1StatefulSetSpec spec, CancellationToken cancellationToken)
    {
        try
        {
            if (FindSet(node) is { } set)
            {
                set.Spec.Template = spec.Template;
                await client.AppsV1.ReplaceNamespacedStatefulSetAsync(
                    set, set.Name(), names.Namespace, cancellationToken: cancellationToken);
            }
            else
            {
                await CreateNodeAsync(node, spec, cancellationToken);
            }
        }
        catch (HttpOperationException failure) when (failure.Response.StatusCode == HttpStatusCode.UnprocessableEntity)
        {
            // The fields of a Store have the same names as those of a pod.
            throw new ResourceException("InvalidSpec", ApiCalls.Describe(failure)
                .Replace("spec.template.spec.", "spec.", StringComparison.Ordinal)
                .Replace("spec.containers[0].", "spec.", StringComparison.Ordinal)
                .Replace("spec.affinity.", "spec.", StringComparison.Ordinal));
        }
    }

    public Task RemoveNodeAsync(int node, CancellationToken cancellationToken) => client.AppsV1.DeleteNamespacedStatefulSetAsync(
        names.StatefulSet(node), names.Namespace, IfUnchanged(FindSet(node)!.Metadata), cancellationToken: cancellationToken);

    /// <summary>Stops a pod. A ready pod is evicted, so that the disruption budget rules out a second eviction at the same time.</summary>
    public Task StopPodAsync(int node, bool isReady, CancellationToken cancellationToken)
    {
        V1Pod pod = FindPod(node)!;
        V1DeleteOptions options = IfUnchanged(pod.Metadata);
        if (!isReady)
        {
            return client.CoreV1.DeleteNamespacedPodAsync(pod.Name(), names.Namespace, options, cancellationToken: cancellationToken);
        }

        // An eviction first adds a condition to the pod, which changes its version.
        options.Preconditions.ResourceVersion = null;
        V1Eviction eviction =
            new() { ApiVersion = "policy/v1", Kind = "Eviction", Metadata = new() { Name = pod.Name() }, DeleteOptions = options };
        return client.CoreV1.CreateNamespacedPodEvictionAsync(eviction, pod.Name(), names.Namespace, cancellationToken: cancellationToken);
    }

    private async Task CreateNodeAsync(int node, V1StatefulSetSpec spec, CancellationToken cancellationToken)
    {
        string name = names.StatefulSet(node);
        await FindOwnAsync(client.AppsV1.ReadNamespacedStatefulSetAsync(name, names.Namespace, cancellationToken: cancellationToken));

        // A StatefulSet mounts any claim that has the right name.
        foreach (string claimName in spec.VolumeClaimTemplates.Select(template => $"{template.Name()}-{names.Pod(node)}"))
        {
            V1PersistentVolumeClaim? claim = await client.CoreV1
                .ReadNamespacedPersistentVolumeClaimAsync(claimName, names.Namespace, cancellationToken: cancellationToken).OrNullAsync();
            if (claim is not null && !names.IsLabeled(claim.Metadata))
            {
                throw NameTaken(claim);
            }
        }

        await client.AppsV1.CreateNamespacedStatefulSetAsync(
            new() { Metadata = BuildMetadata(name), Spec = spec }, names.Namespace, cancellationToken: cancellationToken);
    }

    private async Task EnsureServiceAsync(string name, V1ServiceSpec spec, CancellationToken cancellationToken)
    {
        Task<V1Service> read = client.CoreV1.ReadNamespacedServiceAsync(name, names.Namespace, cancellationToken: cancellationToken);
        if (await FindOwnAsync(read) is null)
        {
            spec.Selector = names.Labels;
            spec.Ports = [.. NodeManifest.ClientPorts.Select(port => new V1ServicePort { Name = port.Name, Port = port.Number })];
            await client.CoreV1.CreateNamespacedServiceAsync(
                new() { Metadata = BuildMetadata(name), Spec = spec }, names.Namespace, cancellationToken: cancellationToken);
        }
    }

    private async Task<T?> FindOwnAsync<T>(Task<T> read)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        T? found = await read.OrNullAsync();
        return found is null || store.Owns(found.Metadata) ? found : throw NameTaken(found);
    }

    private V1ObjectMeta BuildMetadata(string name) =>
        new() { Name = name, Labels = names.Labels, OwnerReferences = [store.OwnerReference] };

    private static V1DeleteOptions IfUnchanged(V1ObjectMeta seen) =>
        new() { Preconditions = new() { Uid = seen.Uid, ResourceVersion = seen.ResourceVersion } };

    private static ResourceException NameTaken(IKubernetesObject<V1ObjectMeta> other) => new(
        "NameTaken", $"metadata.name: The {other.Kind} {other.Name()} does not belong to this Store. Remove it, or choose another name.");
}
