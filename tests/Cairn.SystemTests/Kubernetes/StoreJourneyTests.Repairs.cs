using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using k8s;
using k8s.Models;

namespace Cairn.SystemTests.Kubernetes;

public sealed partial class StoreJourneyTests
{
    [Fact]
    public async Task Store_with_another_user_takes_back_its_objects_and_undoes_changes_to_them()
    {
        const string Objects = "statefulsets,services,pdb";
        const string Fields = "nodes: 1, driveSize: 1.5Gi, resources: {requests: {cpu: 0.5}}, podLabels: {team: a}, "
            + "podSecurityContext: {runAsUser: 1000680000, runAsGroup: 0}";
        await _plane.ApplyAsync(Store("main", $"{Fields}, drivesPerNode: 2"));
        await WaitForAsync("UpToDate");
        Assert.Equal(
            """{"limits":{"memory":"2Gi"},"requests":{"cpu":"500m","memory":"2Gi"}}""",
            await ReadAsync("pods", ".spec.containers[0].resources"));
        Assert.Equal("a", await ReadAsync("pods", ".metadata.labels.team"));
        Assert.Empty(await ReadAsync("pods", ".spec.securityContext.fsGroup"));
        string specs = await ReadAsync(Objects, ".spec");

        await KubectlAsync("delete", "store/main", "--cascade=orphan");
        await _plane.ApplyAsync(Store("main", $"{Fields}, drivesPerNode: 1"));
        Assert.Contains("spec.drivesPerNode", await WaitForAsync("InvalidSpec"), StringComparison.Ordinal);
        await PatchAsync("drivesPerNode: 2");
        await WaitForAsync("UpToDate");
        Assert.Equal("main main main main", await ReadAsync(Objects, ".metadata.ownerReferences[0].name"));
        Assert.Single(Kubelet.Pods);
        Assert.DoesNotContain("Repaired", _plane.OperatorLog, StringComparison.Ordinal);

        await _plane.KillOperatorAsync(_operator!);
        await KubectlAsync("set", "image", "statefulset/main-0", "cairn=cairn:other");
        await ChangeAsync("statefulset/main-0", "updateStrategy: {type: RollingUpdate}");
        await Eventually.HoldsAsync(() => Kubelet.Pods.Any(pod => pod.Image == "cairn:other"));
        await ChangeAsync("statefulset/main-0", "persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}");
        await ChangeAsync("service/main", "selector: {app: other}, ports: [{port: 80}]");
        await ChangeAsync("pdb/main", "selector: {matchLabels: {app: other}}");
        await KubectlAsync("label", "statefulset/main-0", "cairn.storage/store-");
        _operator = StartOperator();

        await Eventually.HoldsAsync(() => Kubelet.Pods.Count(pod => pod.Image == "cairn:1") == 2);
        await WaitForAsync("UpToDate");
        Assert.Equal(specs, await ReadAsync(Objects, ".spec"));
        Assert.Equal(3, Kubelet.Pods.Count());
        using S3Client client = new(await ReadOptionsAsync("http"));
        await client.CreateBucketAsync("photos", Token);

        await KubectlAsync("delete", "store/main", "--cascade=foreground");
        await Eventually.HoldsAsync(async () =>
        {
            V1SecretList secrets = await _plane.Client.CoreV1.ListNamespacedSecretAsync(
                ControlPlane.OperatorNamespace, labelSelector: "cairn.storage/connection", cancellationToken: Token);
            return secrets.Items.Count == 0;
        });

        Task ChangeAsync(string name, string fields) =>
            KubectlAsync("patch", name, "--type=merge", $"--patch=spec: {{{fields}}}");
    }
}
