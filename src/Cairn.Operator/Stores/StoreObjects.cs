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

    public IEnumerable<V1StatefulSet> Sets => _sets.Values;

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

    /// <summary>Returns a Secret that the Store owns, and creates an empty one if it is missing.</summary>
    public async Task<V1Secret> EnsureSecretAsync(string name, CancellationToken cancellationToken)
    {
        Task<V1Secret> read =
            client.CoreV1.ReadNamespacedSecretAsync(name, names.Namespace, cancellationToken: cancellationToken);
        return await FindOwnAsync(read) ?? await client.CoreV1.CreateNamespacedSecretAsync(
            new() { Metadata = BuildMetadata(name) }, names.Namespace, cancellationToken: cancellationToken);
    }

    /// <summary>Creates the missing claims of the drives that were added to a node's StatefulSet.</summary>
    /// <remarks>Kubernetes creates claims only from the templates of a StatefulSet, and those are immutable.</remarks>
    public async Task EnsureAddedClaimsAsync(
        int node, IEnumerable<V1PersistentVolumeClaim> templates, CancellationToken cancellationToken)
    {
        V1StatefulSetSpec set = FindSet(node)!.Spec;
        foreach (V1PersistentVolumeClaim template in templates)
        {
            string name = names.Claim(node, template.Name());
            bool isAdded = set.Template.Spec.Volumes.Any(volume => volume.PersistentVolumeClaim?.ClaimName == name);
            if (isAdded && await FindClaimAsync(name, cancellationToken) is null)
            {
                // The claim has no owner, so that it outlives the Store.
                V1ObjectMeta metadata = new() { Name = name, Labels = set.Selector.MatchLabels };
                await client.CoreV1.CreateNamespacedPersistentVolumeClaimAsync(
                    new() { Metadata = metadata, Spec = template.Spec },
                    names.Namespace,
                    cancellationToken: cancellationToken);
            }
        }
    }

    public async Task PutNodeAsync(int node, V1StatefulSetSpec spec, CancellationToken cancellationToken)
    {
        try
        {
            if (FindSet(node) is { } set)
            {
                set.Spec.Template = spec.Template;
                IEnumerable<string> initial = set.Spec.VolumeClaimTemplates.Select(claim => claim.Name());
                foreach (string added in spec.VolumeClaimTemplates.Select(claim => claim.Name()).Except(initial))
                {
                    V1PersistentVolumeClaimVolumeSource claim = new() { ClaimName = names.Claim(node, added) };
                    spec.Template.Spec.Volumes.Add(new() { Name = added, PersistentVolumeClaim = claim });
                }

                await EnsureAddedClaimsAsync(node, spec.VolumeClaimTemplates, cancellationToken);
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

        foreach (V1PersistentVolumeClaim template in spec.VolumeClaimTemplates)
        {
            await FindClaimAsync(names.Claim(node, template.Name()), cancellationToken);
        }

        await client.AppsV1.CreateNamespacedStatefulSetAsync(
            new() { Metadata = BuildMetadata(name), Spec = spec }, names.Namespace, cancellationToken: cancellationToken);
    }

    // A pod mounts any claim that has the right name, so a claim without the Store's label is an error.
    private async Task<V1PersistentVolumeClaim?> FindClaimAsync(string name, CancellationToken cancellationToken)
    {
        V1PersistentVolumeClaim? claim = await client.CoreV1
            .ReadNamespacedPersistentVolumeClaimAsync(name, names.Namespace, cancellationToken: cancellationToken)
            .OrNullAsync();
        if (claim is not null && !names.IsLabeled(claim.Metadata))
        {
            throw NameTaken(claim);
        }

        return claim;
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
