using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Cairn.SystemTests.Chaos;
using Cairn.SystemTests.Harness;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>Takes the place of the scheduler, kubelet, DNS and kube-proxy for the pods of one namespace. It needs root.</summary>
/// <remarks>
/// Purpose: a test can have many machines and zones, and needs no image.
/// Each pod is a process with its own network and mount
/// namespaces, and each claim is a file system in memory. Each pod has a machine of its own name.
/// Resource limits and seccomp are ignored. A pod keeps its address
/// when it is replaced, and names resolve without delay.
/// </remarks>
internal sealed class KubeletStandIn(IKubernetes client, string space) : IAsyncDisposable
{
    private const int MaxPods = 6;

    private readonly ScratchFolder _folder = new();
    private readonly NodeNetwork _network = NodeNetwork.Create(MaxPods);
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<string, StandInPod> _pods = [];
    private readonly Dictionary<string, MemoryDrive> _volumes = [];
    private readonly List<string> _slots = [];
    private readonly HashSet<string> _machines = [];
    private volatile IList<V1EndpointSlice> _slices = [];

    /// <summary>Ends early only if the stand-in has failed.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    /// <summary>All pods that were ever started.</summary>
    public IEnumerable<StandInPod> Pods => _pods.Values.OrderBy(pod => pod.Pod.CreationTimestamp());

    /// <summary>The zone labels of the machines, by the names of their pods. Other machines have no label.</summary>
    public ConcurrentDictionary<string, string> Zones { get; } = [];

    public string FirstAddress => _network.HostOf(0);

    public async Task StartAsync()
    {
        _folder.CreateFolder("etc");
        await File.WriteAllTextAsync(_folder.Combine("etc", "nsswitch.conf"), "hosts: files\n");
        Running = Task.Run(RunAsync);
    }

    /// <summary>Connects to a random ready endpoint of a Service, without a second attempt.</summary>
    public async ValueTask<Stream> ConnectAsync(string service, CancellationToken cancellationToken)
    {
        IPEndPoint[] ready =
        [
            .. from slice in _slices
               where slice.GetLabel("kubernetes.io/service-name") == service
               from endpoint in slice.Endpoints ?? []
               where endpoint.Conditions.Ready == true
               select new IPEndPoint(IPAddress.Parse(endpoint.Addresses[0]), slice.Ports.Single(port => port.Name == "s3").Port!.Value),
        ];
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(Random.Shared.GetItems(ready, 1)[0], cancellationToken);
        return new NetworkStream(socket, ownsSocket: true);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(Running);
        foreach (IAsyncDisposable part in _pods.Values.Concat<IAsyncDisposable>(_volumes.Values))
        {
            await part.DisposeAsync();
        }

        _network.Dispose();
        _folder.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                _slices = (await client.DiscoveryV1.ListNamespacedEndpointSliceAsync(space)).Items;
                foreach (V1Pod pod in (await client.CoreV1.ListNamespacedPodAsync(space)).Items)
                {
                    await SyncAsync(pod);
                }
            }
            catch (Exception failure) when (failure is HttpRequestException or IOException or HttpOperationException
                { Response.StatusCode: not (HttpStatusCode.BadRequest or HttpStatusCode.UnprocessableEntity) })
            {
                // The API server is down, a Secret is missing, or an object has changed. A kubelet would try again as well.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(400));
        }
    }

    private async Task SyncAsync(V1Pod pod)
    {
        StandInPod? running = _pods.GetValueOrDefault(pod.Uid());
        if (pod.DeletionTimestamp() is { } deadline)
        {
            if (running is null || running.TryStop(deadline))
            {
                await client.CoreV1.DeleteNamespacedPodAsync(
                    pod.Name(), space, new() { GracePeriodSeconds = 0, Preconditions = new() { Uid = pod.Uid() } });
            }
        }
        else if (pod.Spec.NodeName is null)
        {
            await ScheduleAsync(pod);
        }
        else if (running is null)
        {
            if (await TryReadVariablesAsync(pod.Spec.Containers.Single()) is { } variables)
            {
                _pods[pod.Uid()] = await CreateAsync(pod, variables);
            }
        }
        else if (running.Update(pod.Status))
        {
            await client.CoreV1.ReplaceNamespacedPodStatusAsync(pod, pod.Name(), space);
        }
    }

    private async Task ScheduleAsync(V1Pod pod)
    {
        if (!_machines.Contains(pod.Name()))
        {
            V1Node machine = new() { Metadata = new() { Name = pod.Name() } };
            machine.SetLabel("topology.kubernetes.io/zone", Zones.GetValueOrDefault(pod.Name()));
            await client.CoreV1.CreateNodeAsync(machine);
            _machines.Add(pod.Name());
        }

        V1ObjectReference target = new() { Kind = "Node", Name = pod.Name() };
        V1Binding binding = new() { Metadata = new() { Name = pod.Name() }, Target = target };
        await client.CoreV1.CreateNamespacedPodBindingAsync(binding, pod.Name(), space);
    }

    /// <returns>Null while a Secret lacks a key that the container needs.</returns>
    private async Task<Dictionary<string, string>?> TryReadVariablesAsync(V1Container container)
    {
        Dictionary<string, string> variables = [];
        foreach (V1EnvFromSource source in container.EnvFrom)
        {
            foreach ((string name, byte[] value) in (await client.CoreV1.ReadNamespacedSecretAsync(source.SecretRef.Name, space)).Data)
            {
                variables[name] = Encoding.UTF8.GetString(value);
            }
        }

        foreach (V1EnvVar variable in container.Env.Where(variable => variable.ValueFrom?.ResourceFieldRef is null))
        {
            if (variable.ValueFrom?.SecretKeyRef is not { } source)
            {
                variables[variable.Name] = variable.Value.Replace("$$", "$", StringComparison.Ordinal);
                continue;
            }

            V1Secret secret = await client.CoreV1.ReadNamespacedSecretAsync(source.Name, space);
            if (secret.Data is null || !secret.Data.TryGetValue(source.Key, out byte[]? value))
            {
                return null;
            }

            variables[variable.Name] = Encoding.UTF8.GetString(value);
        }

        return variables;
    }

    private async Task<StandInPod> CreateAsync(V1Pod pod, Dictionary<string, string> variables)
    {
        V1Service service = await client.CoreV1.ReadNamespacedServiceAsync(pod.Spec.Subdomain, space);
        Assert.True(service.Spec is { ClusterIP: "None", PublishNotReadyAddresses: true }, "DNS would not publish the pod's name.");
        if (!_slots.Contains(pod.Name()))
        {
            string line = $"{_network.HostOf(_slots.Count)} {pod.Spec.Hostname}.{pod.Spec.Subdomain} {pod.Spec.Hostname}\n";
            await File.AppendAllTextAsync(_folder.Combine("etc", "hosts"), line);
            _slots.Add(pod.Name());
        }

        V1Container container = pod.Spec.Containers.Single();
        List<(string Source, string Target)> mounts = [(_folder.Combine("etc"), "/etc")];
        foreach (V1VolumeMount mount in container.VolumeMounts)
        {
            mounts.Add((await EnsureVolumeAsync(pod, pod.Spec.Volumes.Single(volume => volume.Name == mount.Name)), mount.MountPath));
        }

        int slot = _slots.IndexOf(pod.Name());
        ForeignProgram shell = new("/bin/sh", _folder.CreateFolder(pod.Uid()), variables);
        return new(pod, _network.HostOf(slot), () => PodSandbox.Start(pod, shell, _network.NamespaceOf(slot), mounts));
    }

    private async Task<string> EnsureVolumeAsync(V1Pod pod, V1Volume volume)
    {
        string name = volume.PersistentVolumeClaim is { } claim
            ? (await client.CoreV1.ReadNamespacedPersistentVolumeClaimAsync(claim.ClaimName, space)).Uid()
            : $"{pod.Uid()}-{volume.Name}";
        string folder = _folder.CreateFolder(name);
        if (!_volumes.ContainsKey(name))
        {
            _volumes[name] = await MemoryDrive.MountAsync(folder, mebibytes: 4096);
        }

        foreach (V1KeyToPath item in volume.Secret?.Items ?? [])
        {
            V1Secret secret = await client.CoreV1.ReadNamespacedSecretAsync(volume.Secret!.SecretName, space);
            await File.WriteAllBytesAsync(Path.Combine(folder, item.Path), secret.Data[item.Key]);
        }

        return folder;
    }
}
