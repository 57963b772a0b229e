using System.Net;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace Cairn.Operator.Stores;

/// <summary>Reads and changes the Kubernetes objects of a Store during one pass.</summary>
/// <remarks>
/// Invariants: only objects that the Store owns are changed. Each change names the version that was read, so it fails if the decision
/// was based on an older state. An object with the Store's label and no other owner is adopted.
/// </remarks>
internal sealed class StoreObjects(IKubernetes client, Reconciliation pass, StoreNames names)
{
    private readonly Dictionary<string, V1StatefulSet> _sets = [];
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
        HashSet<string> nodes = [.. Enumerable.Range(0, StoreNames.MaxNodes).Select(names.StatefulSet)];
        foreach (V1StatefulSet set in sets.Items.Where(set => nodes.Contains(set.Name())))
        {
            if (pass.Resource.Owns(set.Metadata))
            {
                _sets[set.Name()] = set;
            }
            else if (await pass.TryAdoptAsync(set.Metadata, cancellationToken))
            {
                _sets[set.Name()] = await ReplaceAsync(set, cancellationToken);
            }
        }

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
        Task<V1PodDisruptionBudget> read = client.PolicyV1
            .ReadNamespacedPodDisruptionBudgetAsync(names.Store, names.Namespace, cancellationToken: cancellationToken);
        V1PodDisruptionBudget? budget = await FindOwnAsync(read, ReplaceAsync, cancellationToken);
        if (budget is null)
        {
            await client.PolicyV1.CreateNamespacedPodDisruptionBudgetAsync(
                new() { Metadata = BuildMetadata(names.Store), Spec = spec }, names.Namespace, cancellationToken: cancellationToken);
        }
        else if (budget.Spec.MinAvailable?.Value != spec.MinAvailable.Value
            || budget.Spec.Selector?.MatchExpressions?.Count > 0
            || !SelectsNodes(budget.Spec.Selector?.MatchLabels))
        {
            budget.Spec = spec;
            await ReplaceAsync(budget, cancellationToken);
        }
    }

    /// <summary>Returns a Secret that the Store owns, and creates an empty one if it is missing.</summary>
    public async Task<V1Secret> EnsureSecretAsync(string name, CancellationToken cancellationToken)
    {
        Task<V1Secret> read =
            client.CoreV1.ReadNamespacedSecretAsync(name, names.Namespace, cancellationToken: cancellationToken);
        V1Secret? secret = await FindOwnAsync(read, ReplaceAsync, cancellationToken);
        return secret ?? await client.CoreV1.CreateNamespacedSecretAsync(
            new() { Metadata = BuildMetadata(name) }, names.Namespace, cancellationToken: cancellationToken);
    }

    /// <summary>Creates the missing claims of the drives that were added to a node's StatefulSet.</summary>
    /// <remarks>Kubernetes creates claims only from the templates of a StatefulSet, and those are immutable.</remarks>
    public async Task EnsureAddedClaimsAsync(
        int node,
        V1StatefulSetSpec set,
        IEnumerable<V1PersistentVolumeClaim> templates,
        CancellationToken cancellationToken)
    {
        foreach (V1PersistentVolumeClaim template in templates)
        {
            string name = names.Claim(node, template.Name());
            IList<V1Volume> volumes = set.Template.Spec.Volumes ?? [];
            bool isAdded = volumes.Any(volume => volume.PersistentVolumeClaim?.ClaimName == name);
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
                await UpdateNodeAsync(node, set, spec, cancellationToken);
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
                .Replace("spec.template.labels", "spec.podLabels", StringComparison.Ordinal)
                .Replace("spec.template.annotations", "spec.podAnnotations", StringComparison.Ordinal)
                .Replace("spec.affinity.", "spec.", StringComparison.Ordinal));
        }
    }

    /// <summary>Undoes the changes that others have made to a StatefulSet, and returns whether it had any.</summary>
    /// <param name="node">The node, which must have a StatefulSet.</param>
    /// <param name="spec">The spec that it should have, or null to keep its template.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    public async Task<bool> RepairNodeAsync(int node, V1StatefulSetSpec? spec, CancellationToken cancellationToken)
    {
        V1StatefulSet set = FindSet(node)!;
        V1StatefulSet copy = KubernetesJson.Deserialize<V1StatefulSet>(KubernetesJson.Serialize(set));
        await UpdateNodeAsync(node, copy, spec ?? copy.Spec, cancellationToken);
        return FindSet(node)!.Generation() != set.Generation();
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

    private async Task UpdateNodeAsync(
        int node, V1StatefulSet set, V1StatefulSetSpec spec, CancellationToken cancellationToken)
    {
        set.Spec.Replicas = 1;
        set.Spec.Ordinals = null;
        set.Spec.MinReadySeconds = null;
        set.Spec.UpdateStrategy = new() { Type = "OnDelete" };
        set.Spec.PersistentVolumeClaimRetentionPolicy = null;
        set.Spec.Template = spec.Template;
        IEnumerable<string> initial = set.Spec.VolumeClaimTemplates.Select(claim => claim.Name());
        foreach (string added in spec.VolumeClaimTemplates.Select(claim => claim.Name()).Except(initial))
        {
            V1PersistentVolumeClaimVolumeSource claim = new() { ClaimName = names.Claim(node, added) };
            spec.Template.Spec.Volumes.Add(new() { Name = added, PersistentVolumeClaim = claim });
        }

        await EnsureAddedClaimsAsync(node, set.Spec, spec.VolumeClaimTemplates, cancellationToken);
        NodeDrift.MarkChecked(set);
        _sets[set.Name()] = await ReplaceAsync(set, cancellationToken);
    }

    private async Task CreateNodeAsync(int node, V1StatefulSetSpec spec, CancellationToken cancellationToken)
    {
        string name = names.StatefulSet(node);
        Task<V1StatefulSet> read =
            client.AppsV1.ReadNamespacedStatefulSetAsync(name, names.Namespace, cancellationToken: cancellationToken);
        if (await FindOwnAsync(read, ReplaceAsync, cancellationToken) is not null)
        {
            // The StatefulSet had only lost its label.
            return;
        }

        foreach (V1PersistentVolumeClaim template in spec.VolumeClaimTemplates)
        {
            await FindClaimAsync(names.Claim(node, template.Name()), cancellationToken);
        }

        V1StatefulSet set = new() { Metadata = BuildMetadata(name), Spec = spec };
        NodeDrift.MarkChecked(set);
        await client.AppsV1.CreateNamespacedStatefulSetAsync(
            set, names.Namespace, cancellationToken: cancellationToken);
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
        spec.Selector = names.Labels;
        spec.Ports =
            [.. NodeManifest.ClientPorts.Select(port => new V1ServicePort { Name = port.Name, Port = port.Number })];
        if (await FindOwnAsync(read, ReplaceAsync, cancellationToken) is not { } service)
        {
            await client.CoreV1.CreateNamespacedServiceAsync(
                new() { Metadata = BuildMetadata(name), Spec = spec }, names.Namespace, cancellationToken: cancellationToken);
            return;
        }

        // The type and further ports stay, because that is how an administrator exposes the store.
        List<V1ServicePort> ports = [.. service.Spec.Ports ?? []];
        V1ServicePort[] missing = [.. spec.Ports.Where(wanted => !ports.Any(port => Serves(port, wanted)))];
        if (missing.Length > 0
            || !SelectsNodes(service.Spec.Selector)
            || service.Spec.PublishNotReadyAddresses != spec.PublishNotReadyAddresses)
        {
            ports.RemoveAll(port => missing.Any(wanted => port.Name == wanted.Name || port.Port == wanted.Port));
            service.Spec.Ports = [.. missing, .. ports.Where(port => port.Name is not null)];
            service.Spec.Selector = spec.Selector;
            service.Spec.PublishNotReadyAddresses = spec.PublishNotReadyAddresses;
            await ReplaceAsync(service, cancellationToken);
        }

        static bool Serves(V1ServicePort port, V1ServicePort wanted) =>
            port.Name == wanted.Name && port.Port == wanted.Port
            && port.Protocol == "TCP" && port.TargetPort?.Value == $"{wanted.Port}";
    }

    private bool SelectsNodes(IDictionary<string, string>? selector) => selector?.SequenceEqual(names.Labels) == true;

    /// <summary>Reads an object of the Store. If it has lost either its owner or its label, that is restored.</summary>
    private async Task<T?> FindOwnAsync<T>(
        Task<T> read, Func<T, CancellationToken, Task<T>> replaceAsync, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        if (await read.OrNullAsync() is not { } found)
        {
            return null;
        }

        bool isOwned = pass.Resource.Owns(found.Metadata);
        bool isLabeled = names.IsLabeled(found.Metadata);
        if (isOwned && isLabeled)
        {
            return found;
        }

        if (isOwned || (isLabeled && await pass.TryAdoptAsync(found.Metadata, cancellationToken)))
        {
            found.SetLabel(StoreNames.Label, names.Store);
            return await replaceAsync(found, cancellationToken);
        }

        throw NameTaken(found);
    }

    private Task<V1StatefulSet> ReplaceAsync(V1StatefulSet set, CancellationToken cancellationToken) =>
        client.AppsV1.ReplaceNamespacedStatefulSetAsync(
            set, set.Name(), names.Namespace, cancellationToken: cancellationToken);

    private Task<V1Service> ReplaceAsync(V1Service service, CancellationToken cancellationToken) =>
        client.CoreV1.ReplaceNamespacedServiceAsync(
            service, service.Name(), names.Namespace, cancellationToken: cancellationToken);

    private Task<V1Secret> ReplaceAsync(V1Secret secret, CancellationToken cancellationToken) =>
        client.CoreV1.ReplaceNamespacedSecretAsync(
            secret, secret.Name(), names.Namespace, cancellationToken: cancellationToken);

    private Task<V1PodDisruptionBudget> ReplaceAsync(
        V1PodDisruptionBudget budget, CancellationToken cancellationToken) =>
        client.PolicyV1.ReplaceNamespacedPodDisruptionBudgetAsync(
            budget, budget.Name(), names.Namespace, cancellationToken: cancellationToken);

    private V1ObjectMeta BuildMetadata(string name) =>
        new() { Name = name, Labels = names.Labels, OwnerReferences = [pass.Resource.OwnerReference] };

    private static V1DeleteOptions IfUnchanged(V1ObjectMeta seen) =>
        new() { Preconditions = new() { Uid = seen.Uid, ResourceVersion = seen.ResourceVersion } };

    private static ResourceException NameTaken(IKubernetesObject<V1ObjectMeta> other) => new(
        "NameTaken", $"metadata.name: The {other.Kind} {other.Name()} does not belong to this Store. Remove it, or choose another name.");
}
