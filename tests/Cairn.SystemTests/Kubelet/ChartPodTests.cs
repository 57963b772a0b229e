using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Containers;
using Cairn.SystemTests.Harness;
using Cairn.SystemTests.Kubernetes;
using Cairn.SystemTests.Releases;
using k8s;
using k8s.Models;
using static Cairn.SystemTests.Kubelet.KubeletCluster;

namespace Cairn.SystemTests.Kubelet;

/// <summary>Follows docs/deploy/kubernetes.md under a real kubelet, from the chart of the last release on.</summary>
[Trait("suite", "release")]
[Collection(ContainersGroup.Name)]
public sealed class ChartPodTests(ContainerImages images)
{
    private const string Values = "--set=shareMachines=true,drivesPerNode=1,storageClass=disks,"
        + "resources.limits.memory=1Gi,resources.limits.ephemeral-storage=256Mi,"
        + "environment.CAIRN_TABLES_QUERY_SECONDS=150";

    private static readonly string Chart = Path.Combine(RepositoryFolder.Root, "deploy/helm/cairn");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Released_chart_is_upgraded_rolled_and_grown_under_load()
    {
        await using KubeletCluster cluster = new(await KubeletMachine.StartAsync(images.StrictArchive));
        await cluster.StartAsync(operators: 0);
        await InstallReleaseAsync(cluster);
        S3ClientOptions root = await cluster.ConnectAsync("cairn", "cairn");
        await using ServiceLoad load = cluster.StartLoad(root);

        await cluster.Plane.Helm.CallAsync("upgrade", "cairn", Chart, Values, "--set=image=cairn:current");
        await RunAsync(cluster, "deploy/kubernetes/upgrade.sh", "cairn");
        await cluster.WaitForPodsAsync(4, pod => pod.Spec.Containers[0].Image == "cairn:current");
        load.AssertNoFailure();

        await RollWhileAPodIsDownAsync(cluster);
        load.AssertNoFailure();

        await ChangeAsync(cluster, "nodes=5,updateStrategy=OnDelete");
        using AdminClient admin = new(root);
        await cluster.WaitAsync(async () => (await admin.GetLayoutAsync(Token)).Candidates is [_]);
        await cluster.KubectlAsync("exec", "cairn-0", "--", "cairn", "admin", "layout", "apply", "--keep-code");
        await cluster.WaitForPodsAsync(5);
        await cluster.WaitAsync(async () => await admin.GetLayoutAsync(Token) is { State: "at rest" } layout
            && layout.Drives.Count(drive => drive is { Duty: "active", Holds: > 0 }) == 5);
        await load.VerifyAsync();
        await cluster.CheckSpillAsync("cairn-0");

        // The policy for updates must not keep an administrator from stopping the store.
        await ChangeAsync(cluster, "updateStrategy=RollingUpdate");
        await cluster.KubectlAsync("scale", "statefulset/cairn", "--replicas=0");
        await cluster.WaitAsync(async () => await cluster.ListPodsAsync() is []);
    }

    private static async Task InstallReleaseAsync(KubeletCluster cluster)
    {
        await cluster.CreateVolumesAsync("disks", count: 10);
        await cluster.KubectlAsync(
            "create", "secret", "generic", "cairn", "--from-literal=CAIRN_ROOT_USER=admin",
            $"--from-literal=CAIRN_ROOT_PASSWORD={Guid.NewGuid()}",
            $"--from-literal=CAIRN_CLUSTER_SECRET={Guid.NewGuid()}");
        string released = Path.Combine(cluster.Machine.Folder, "released.tar.gz");
        string source = $"{RollingUpdateTests.Releases[^1].Commit}:deploy/helm";
        await RunAsync(cluster, "git", "archive", "--output", released, source, "cairn");
        await cluster.Plane.Helm.CallAsync(
            "install", "cairn", released, Values, "--set=image=cairn:previous,buckets={load}");
        await cluster.WaitForPodsAsync(4);
    }

    // The controller begins with the last pod, and by itself would not notice that the first one is down.
    private static async Task RollWhileAPodIsDownAsync(KubeletCluster cluster)
    {
        await ChangeAsync(cluster, "updateStrategy=RollingUpdate");
        await cluster.KubectlAsync("cordon", "machine");
        await cluster.KubectlAsync("delete", "pod/cairn-0");
        await ChangeAsync(cluster, "podLabels.round=second");
        await cluster.WaitAsync(async () =>
        {
            await ListServingPodsAsync();
            var events = await cluster.Plane.Client.CoreV1.ListNamespacedEventAsync(
                Space, fieldSelector: "reason=FailedDelete", cancellationToken: Token);
            return events.Items.Any(refusal => refusal.Message.Contains("The update waits", StringComparison.Ordinal));
        });

        await cluster.KubectlAsync("delete", "pod/cairn-0");
        await cluster.KubectlAsync("patch", "statefulset/cairn", "--patch=spec: {minReadySeconds: 0}");
        await cluster.KubectlAsync("uncordon", "machine");
        await cluster.WaitAsync(
            async () => (await ListServingPodsAsync()).Count(pod => pod.GetLabel("round") == "second") == 4);

        async Task<V1Pod[]> ListServingPodsAsync()
        {
            V1Pod[] pods = [.. (await cluster.ListPodsAsync()).Where(IsReady)];
            Assert.True(pods.Length >= 3, "Two pods are down at once.");
            return pods;
        }
    }

    private static Task<ProgramResult> ChangeAsync(KubeletCluster cluster, string values) =>
        cluster.Plane.Helm.CallAsync("upgrade", "cairn", Chart, "--reuse-values", "--set", values);

    private static async Task RunAsync(KubeletCluster cluster, params string[] command)
    {
        ForeignProgram shell = new("/usr/bin/env", cluster.Machine.Folder, new Dictionary<string, string>
        {
            ["PATH"] = $"{cluster.Machine.Network.ProgramFolder}:/usr/bin:/bin",
            ["KUBECONFIG"] = cluster.Plane.KubeconfigPath,
        });
        string[] arguments = [$"--chdir={RepositoryFolder.Root}", .. command];
        (await shell.RunAsync(arguments, TimeSpan.FromSeconds(StepSeconds))).EnsureSuccess();
    }
}
