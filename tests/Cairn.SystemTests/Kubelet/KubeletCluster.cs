using System.Diagnostics;
using System.Text;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Kubernetes;
using k8s;
using k8s.Models;

namespace Cairn.SystemTests.Kubelet;

/// <summary>A control plane and one machine. Tests use the default namespace, which admits restricted pods.</summary>
internal sealed class KubeletCluster(KubeletMachine machine) : IAsyncDisposable
{
    public const string Space = "default";

    /// <summary>This only ends a test that hangs. One step may replace all pods on a busy computer.</summary>
    public const int StepSeconds = 600;

    private readonly CancellationTokenSource _stop = new();
    private Task _names = Task.CompletedTask;

    public ControlPlane Plane { get; } = new(machine.Network);

    public KubeletMachine Machine => machine;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async Task StartAsync(int operators)
    {
        await Plane.StartAsync([], $"--set=image=cairn:current,replicas={operators}");
        await machine.JoinAsync(Plane.KubeconfigPath);
        _names = ClusterNames.PublishAsync(Plane.Client, Path.Combine(machine.Folder, "names"), _stop.Token);
        await KubectlAsync("label", "namespace", Space, "pod-security.kubernetes.io/enforce=restricted");
        await KubectlAsync("wait", "node/machine", "--for=create", "--timeout=2m");
    }

    /// <summary>Creates a class of local volumes. Each is a folder that belongs to root, as a new disk does.</summary>
    public Task CreateVolumesAsync(string storageClass, int count) => Plane.ApplyAsync(string.Join("\n---\n",
    [
        $$"""
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: {{storageClass}} }
        provisioner: kubernetes.io/no-provisioner
        volumeBindingMode: WaitForFirstConsumer
        """,
        .. Enumerable.Range(0, count).Select(number => $"{storageClass}-{number}").Select(name => $$"""
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: {{name}} }
        spec:
          storageClassName: {{storageClass}}
          accessModes: [ReadWriteOnce]
          capacity: {storage: 100Gi}
          local: {path: {{Directory.CreateDirectory(Path.Combine(machine.Folder, name)).FullName}} }
          nodeAffinity:
            required:
              nodeSelectorTerms: [matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [machine]}]]
        """),
    ]));

    public async Task<string> KubectlAsync(params string[] arguments) =>
        (await Plane.Kubectl.CallAsync(arguments)).Output;

    public async Task<IList<V1Pod>> ListPodsAsync() =>
        (await Plane.Client.CoreV1.ListNamespacedPodAsync(Space, cancellationToken: Token)).Items;

    /// <summary>Waits until a number of pods are ready, and checks that no container has had to restart.</summary>
    public Task WaitForPodsAsync(int count, Func<V1Pod, bool>? filter = null) => WaitAsync(async () =>
    {
        IList<V1Pod> pods = await ListPodsAsync();
        Assert.All(pods, pod => Assert.True(pod.Status.ContainerStatuses is not [{ RestartCount: > 0 }], pod.Name()));
        return pods.Count(pod => IsReady(pod) && filter?.Invoke(pod) != false) == count;
    });

    public static bool IsReady(V1Pod pod) => pod.DeletionTimestamp() is null
        && pod.Status.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true;

    public async Task WaitAsync(Func<Task<bool>> condition)
    {
        var clock = Stopwatch.StartNew();
        while (!await condition())
        {
            Assert.True(clock.Elapsed.TotalSeconds < StepSeconds, "The step hangs. See artifacts/system-tests.");
            await await Task.WhenAny(_names, Task.Delay(TimeSpan.FromMilliseconds(500), Token));
        }
    }

    /// <summary>Returns the options of a root client that reaches a store through kube-proxy.</summary>
    public async Task<S3ClientOptions> ConnectAsync(string service, string secret)
    {
        string address = await KubectlAsync("get", "service", service, "--output=jsonpath={.spec.clusterIP}");
        V1Secret root = await Plane.Client.CoreV1.ReadNamespacedSecretAsync(secret, Space, cancellationToken: Token);
        return new()
        {
            Endpoint = machine.Forward(address, 9000),
            AccessKey = Encoding.UTF8.GetString(root.Data["CAIRN_ROOT_USER"]),
            SecretKey = Encoding.UTF8.GetString(root.Data["CAIRN_ROOT_PASSWORD"]),
        };
    }

    /// <summary>Starts a client that writes and reads whenever a pod is stopping or starting.</summary>
    /// <remarks>On a busy computer, steady writes would always leave something to heal, and upgrades wait.</remarks>
    public ServiceLoad StartLoad(S3ClientOptions root) =>
        new(root, workers: 1, isPaused: async () => (await ListPodsAsync()).All(IsReady));

    /// <summary>Checks that a query that would spill gigabytes is refused, and that it costs no pod.</summary>
    public async Task CheckSpillAsync(string pod)
    {
        const string Huge = "select max(n) from (select i - count(*) over () n from range(1000000000) t(i))";
        string[] before = [.. (await ListPodsAsync()).Select(each => each.Uid())];
        ProgramResult refused = await Plane.Kubectl.RunAsync(["exec", pod, "--", "cairn", "sql", Huge]);
        Assert.True(refused.Errors.Contains("Kubernetes would evict", StringComparison.Ordinal), refused.Errors);
        await KubectlAsync("exec", pod, "--", "cairn", "sql", "select 1");
        Assert.Equal(before, (await ListPodsAsync()).Select(each => each.Uid()));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(_names);
        _stop.Dispose();
        await using (machine)
        await using (Plane)
        {
            await SaveLogsAsync();
        }
    }

    private async Task SaveLogsAsync()
    {
        const string Logs = "logs --prefix --tail=-1 --selector=!unused --namespace=";
        List<string> parts = [];
        foreach (string command in (string[])["events -A", Logs + Space, Logs + ControlPlane.OperatorNamespace])
        {
            parts.Add((await Plane.Kubectl.RunAsync(command.Split(' '))).Output);
        }

        parts.AddRange(Directory.GetFiles(machine.Folder, "*.log").Select(File.ReadAllText));
        string folder = Directory.CreateDirectory(Path.Combine(RepositoryFolder.Artifacts, "system-tests")).FullName;
        await File.WriteAllLinesAsync(Path.Combine(folder, $"{TestContext.Current.TestMethod!.MethodName}.log"), parts);
    }
}
