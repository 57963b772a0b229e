using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using k8s;
using k8s.Models;

namespace Cairn.SystemTests.Kubernetes;

public sealed partial class StoreJourneyTests
{
    [Fact]
    public async Task Store_grows_from_one_drive_to_a_cluster_in_zones_with_one_edit_for_each_step()
    {
        LabelMachines("a", "b", "c", "d");
        await _plane.ApplyAsync(Store("main", "nodes: 1, drivesPerNode: 1"));
        await WaitForCodeAsync("1+0");
        S3ClientOptions options = await ReadOptionsAsync("http");
        Assert.Equal(["a"], await ReadZonesAsync(options));
        byte[] content = Payload.Create(seed: 1, 600_000);
        using (S3Client client = new(options))
        {
            await client.CreateBucketAsync(ServiceLoad.Bucket, Token);
            await client.PutObjectAsync(ServiceLoad.Bucket, "first", content, Token);
        }

        await PatchAsync("drivesPerNode: 4");
        await WaitForCodeAsync("2+2");
        ProgramResult lowered = await _plane.TryApplyAsync(Store("main", "nodes: 1, drivesPerNode: 3"));
        Assert.Contains("those drives hold data", lowered.Errors, StringComparison.Ordinal);
        await PatchAsync("erasureCode: 4+4");
        Assert.Contains("drives", await WaitForAsync("LayoutRefused"), StringComparison.Ordinal);

        await using ServiceLoad load = new(options);
        await PatchAsync("nodes: 4");
        await Eventually.HoldsAsync(async () => await ReadAsync("stores", ".status.codeChange.to") is "4+4");
        await WaitForCodeAsync("4+4");
        await load.VerifyAsync();
        Assert.Equal(["a", "b", "c", "d"], await ReadZonesAsync(options));
        Assert.Equal(5, Kubelet.Pods.Count());

        using S3Client reader = new(options);
        using S3Object found = await reader.GetObjectAsync(ServiceLoad.Bucket, "first", range: null, Token);
        using MemoryStream read = new();
        await found.Content.CopyToAsync(read, Token);
        Assert.Equal(content, read.ToArray());
    }

    [Fact]
    public async Task Store_forms_without_the_permission_to_read_zones_and_gets_them_when_it_grows()
    {
        LabelMachines("a", "b", "c", "d");
        V1ClusterRole role = await _plane.Client.RbacAuthorizationV1
            .ReadClusterRoleAsync("cairn-operator-zones", cancellationToken: Token);
        await KubectlAsync("delete", "clusterrole", role.Name());
        await _plane.ApplyAsync(Store("main", "nodes: 1, drivesPerNode: 1"));
        await WaitForCodeAsync("1+0");
        S3ClientOptions options = await ReadOptionsAsync("http");
        Assert.Equal([""], await ReadZonesAsync(options));
        Assert.Contains("ZoneUnknown", _plane.OperatorLog, StringComparison.Ordinal);

        role.Metadata = new() { Name = role.Name() };
        await _plane.Client.RbacAuthorizationV1.CreateClusterRoleAsync(role, cancellationToken: Token);
        await PatchAsync("nodes: 4");
        await WaitForCodeAsync("2+2");
        Assert.Equal(["a", "b", "c", "d"], await ReadZonesAsync(options));

        // The first node has only itself in its arguments, and must still return as a member of the cluster.
        await KubectlAsync("delete", "pod/main-0-0", "--wait=false");
        await Eventually.HoldsAsync(() => Kubelet.Pods.Count() == 5);
        await PatchAsync("drivesPerNode: 2, erasureCode: 6+2");
        await WaitForCodeAsync("6+2");

        // No StatefulSet recreates the claim of an added drive. The finalizer's controller does not run here.
        await KubectlAsync("patch", "pvc", "data2-main-3-0", "--type=merge", "--patch=metadata: {finalizers: null}");
        await KubectlAsync("delete", "pvc/data2-main-3-0", "pod/main-3-0", "--wait=false");
        await Eventually.HoldsAsync(() => Kubelet.Pods.Count() == 10);
        await PatchAsync("erasureCode: keep");
        await WaitForCodeAsync("6+2");
    }

    private static async Task<string[]> ReadZonesAsync(S3ClientOptions options)
    {
        using AdminClient admin = new(options);
        LayoutReport layout = await admin.GetLayoutAsync(Token);
        IEnumerable<LayoutDriveReport> nodes = layout.Drives.DistinctBy(drive => drive.Node);
        return [.. nodes.OrderBy(drive => drive.Node, StringComparer.Ordinal).Select(drive => drive.Zone ?? "")];
    }

    private void LabelMachines(params string[] zones)
    {
        foreach ((int node, string zone) in zones.Index())
        {
            Kubelet.Zones[$"main-{node}-0"] = zone;
        }
    }

    private async Task WaitForCodeAsync(string code)
    {
        // Moving most partitions takes minutes on a busy machine.
        await WaitForAsync("UpToDate", seconds: 600);
        Assert.Equal(code, await ReadAsync("stores", ".status.erasureCode"));
    }
}
