using System.Net;
using System.Text;
using Cairn.Operator.Control;
using Cairn.Operator.Resources;
using Cairn.Operator.Stores.Planning;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace Cairn.Operator.Stores;

/// <summary>Passes the zones of the machines to a Store's nodes and to its layout during one pass.</summary>
/// <remarks>
/// Purpose: a zone is known only after the pod has been scheduled. The nodes that form the store wait for it in a
/// Secret, and later nodes get it with the layout change that adds them. See: docs/design/store-operator.md.
/// </remarks>
internal sealed class StoreZones(Reconciliation pass, StoreNames names, StoreObjects objects)
{
    public const string Label = "topology.kubernetes.io/zone";
    public const string Variable = "CAIRN_ZONE";

    /// <summary>Lets the scheduled pods start that wait for their zones.</summary>
    public async Task PublishAsync(IEnumerable<ObservedNode> nodes, CancellationToken cancellationToken)
    {
        V1Pod[] starting =
        [
            .. from node in nodes
               where node is { Pod.NeedsZone: true, Health: PodHealth.NotReady }
               let pod = objects.FindPod(node.Index)!
               where pod.Spec.NodeName is not null
               select pod,
        ];
        if (starting.Length == 0)
        {
            return;
        }

        V1Secret secret = await objects.EnsureSecretAsync(names.ZonesSecret, cancellationToken);
        bool isChanged = false;
        foreach (V1Pod pod in starting)
        {
            // The annotation names the machine for which the key was written, so that each machine is read only once.
            string annotation = $"{ResourceKind.Group}/{pod.Name()}";
            if (secret.GetAnnotation(annotation) != pod.Spec.NodeName || secret.Data?.ContainsKey(pod.Name()) != true)
            {
                secret.Data ??= new Dictionary<string, byte[]>();
                secret.Data[pod.Name()] = Encoding.UTF8.GetBytes(await ReadAsync(pod, cancellationToken));
                secret.SetAnnotation(annotation, pod.Spec.NodeName);
                isChanged = true;
            }
        }

        if (isChanged)
        {
            await pass.Kubernetes.CoreV1.ReplaceNamespacedSecretAsync(
                secret, names.ZonesSecret, names.Namespace, cancellationToken: cancellationToken);
        }
    }

    /// <summary>Returns the zones for a layout change that adds some nodes, by the names of the nodes.</summary>
    /// <remarks>
    /// Members without a zone are included. The store would otherwise treat them as a single zone, and give each new
    /// zone as much data as all of them together.
    /// </remarks>
    public async Task<Dictionary<string, string>> ReadMissingAsync(
        IEnumerable<ObservedNode> nodes, IReadOnlyList<int> added, CancellationToken cancellationToken)
    {
        Dictionary<string, string> zones = [];
        IEnumerable<ObservedNode> members = nodes.Where(node => node.IsMember || added.Contains(node.Index));
        foreach (ObservedNode node in members.Where(node => node.Zone is null))
        {
            if (await ReadAsync(objects.FindPod(node.Index)!, cancellationToken) is { Length: > 0 } zone)
            {
                zones[names.Node(node.Index)] = zone;
            }
        }

        return zones;
    }

    /// <returns>An empty string if the machine has no zone, or if the operator may not read it.</returns>
    private async Task<string> ReadAsync(V1Pod pod, CancellationToken cancellationToken)
    {
        // Kubernetes 1.35 and later copy the label to the pod.
        if (pod.GetLabel(Label) is { } copied)
        {
            return copied;
        }

        try
        {
            V1Node? machine = await pass.Kubernetes.CoreV1
                .ReadNodeAsync(pod.Spec.NodeName, cancellationToken: cancellationToken).OrNullAsync();
            return machine?.GetLabel(Label) ?? "";
        }
        catch (HttpOperationException failure) when (failure.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            string message = $"The pod {pod.Name()} gets no zone, because the operator may not read Node objects. "
                + "Set readZones in the operator's chart, or assign zones with 'cairn admin layout apply --zone'.";
            await pass.RecordEventAsync("ZoneUnknown", message, isWarning: true, cancellationToken);
            return "";
        }
    }
}
