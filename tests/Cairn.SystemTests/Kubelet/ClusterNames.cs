using k8s;
using k8s.Models;

namespace Cairn.SystemTests.Kubelet;

/// <summary>Keeps the names of Services and their pods in a hosts file, from which dnsmasq serves them.</summary>
/// <remarks>Purpose: this takes the place of CoreDNS. Unlike CoreDNS, it caches nothing.</remarks>
internal static class ClusterNames
{
    public static async Task PublishAsync(IKubernetes client, string folder, CancellationToken stop)
    {
        string published = "", draft = folder + ".draft";
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(1));
        while (await timer.WaitForNextTickAsync(stop))
        {
            string hosts = string.Concat(await ListAsync(client, stop));
            if (hosts != published)
            {
                await File.WriteAllTextAsync(draft, hosts, stop);
                File.Move(draft, Path.Combine(folder, "hosts"), overwrite: true);
                published = hosts;
            }
        }
    }

    private static async Task<string[]> ListAsync(IKubernetes client, CancellationToken stop)
    {
        var services = await client.CoreV1.ListServiceForAllNamespacesAsync(cancellationToken: stop);
        var slices = await client.DiscoveryV1.ListEndpointSliceForAllNamespacesAsync(cancellationToken: stop);
        return
        [
            .. from service in services.Items
               where service.Spec.ClusterIP != "None"
               select $"{service.Spec.ClusterIP} {service.Name()}.{service.Namespace()}.svc.cluster.local\n",
            .. from slice in slices.Items
               let domain = $"{slice.GetLabel("kubernetes.io/service-name")}.{slice.Namespace()}.svc.cluster.local"
               from pod in slice.Endpoints ?? []
               where pod is { Hostname: not null, Conditions.Ready: true }
               select $"{pod.Addresses[0]} {pod.Hostname}.{domain}\n",
        ];
    }
}
