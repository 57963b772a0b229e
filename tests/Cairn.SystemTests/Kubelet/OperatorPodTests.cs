using System.Xml.Linq;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Containers;
using Cairn.SystemTests.Kubernetes;
using k8s.Models;
using static Cairn.SystemTests.Kubelet.KubeletCluster;

namespace Cairn.SystemTests.Kubelet;

/// <summary>The operator and a Store run in the shipped image, under a real kubelet.</summary>
[Trait("suite", "release")]
[Collection(ContainersGroup.Name)]
public sealed class OperatorPodTests(ContainerImages images)
{
    private const string Store = """
        apiVersion: cairn.storage/v1alpha1
        kind: Store
        metadata: {name: main}
        spec:
          image: cairn:previous
          drivesPerNode: 1
          storageClass: disks
          stateStorageClass: small
          stateSize: 20Gi
          shareMachines: true
          minReadySeconds: 1
          environment: {CAIRN_TABLES: "on", CAIRN_TABLES_QUERY_SECONDS: "150"}
          resources: {requests: {cpu: 250m}, limits: {memory: 1Gi, ephemeral-storage: 256Mi}}
          serviceAccounts: {audience: cairn}
          access: [{namespaces: [default], create: ['*']}]
        """;

    private const string Tenant = """
        apiVersion: cairn.storage/v1alpha1
        kind: Bucket
        metadata: {name: load}
        spec: {store: {name: main}}
        ---
        apiVersion: v1
        kind: ServiceAccount
        metadata: {name: web}
        ---
        apiVersion: cairn.storage/v1alpha1
        kind: ServiceAccountRole
        metadata: {name: web}
        spec: {store: {name: main}, serviceAccountName: web, buckets: [{name: load, access: ReadOnly}]}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Store_is_upgraded_loses_a_pod_and_grows_under_load_and_a_pod_signs_in()
    {
        await using KubeletCluster cluster = new(await KubeletMachine.StartAsync(images.StrictArchive));
        await cluster.StartAsync(operators: 1);
        await cluster.KubectlAsync("label", "node/machine", "topology.kubernetes.io/zone=a");

        // There is no disk to spare for the state of a node.
        await cluster.CreateVolumesAsync("disks", count: 5);
        await cluster.CreateVolumesAsync("small", count: 5);
        await cluster.Plane.ApplyAsync(Store);
        await WaitForAsync("stores", "main", "UpToDate");
        const string Size = "--output=jsonpath={.spec.resources.requests.storage}";
        Assert.Equal("20Gi", await cluster.KubectlAsync("get", "pvc/state-main-0-0", Size));
        await cluster.Plane.ApplyAsync(Tenant);
        await WaitForAsync("buckets", ServiceLoad.Bucket, "Provisioned");
        S3ClientOptions root = await cluster.ConnectAsync("main", "main-root");
        await using ServiceLoad load = cluster.StartLoad(root);

        await ChangeAsync("image: 'cairn:current'");
        await cluster.WaitForPodsAsync(4, pod => pod.Spec.Containers[0].Image == "cairn:current");

        await cluster.KubectlAsync("delete", "pod/main-1-0");
        await cluster.WaitForPodsAsync(4);
        load.AssertNoFailure();

        await ChangeAsync("nodes: 5, erasureCode: keep");
        using AdminClient admin = new(root);
        LayoutReport layout = await admin.GetLayoutAsync(Token);
        Assert.Equal(5, layout.Drives.Count(drive => drive is { Duty: "active", Holds: > 0, Zone: "a" }));
        await load.VerifyAsync();

        await cluster.CheckSpillAsync("main-0-0");
        await WaitForAsync("serviceaccountroles", "web", "Bound");
        await CheckRoleAsync(cluster, root);

        Task WaitForAsync(string plural, string name, string reason) =>
            cluster.Plane.WaitForAsync(plural, Space, name, reason, StepSeconds);

        async Task ChangeAsync(string fields)
        {
            await cluster.KubectlAsync("patch", "store/main", "--type=merge", $"--patch=spec: {{{fields}}}");
            await WaitForAsync("stores", "main", "UpToDate");
            load.AssertNoFailure();
        }
    }

    private static async Task CheckRoleAsync(KubeletCluster cluster, S3ClientOptions root)
    {
        Assert.Equal("AccessDenied", Read(await SignInAsync(cluster, "default"), "Code"));
        XElement session = await SignInAsync(cluster, "web");
        using S3Client client = new(root with
        {
            AccessKey = Read(session, "AccessKeyId"),
            SecretKey = Read(session, "SecretAccessKey"),
            SessionToken = Read(session, "SessionToken"),
        });
        using S3Object found = await client.GetObjectAsync(ServiceLoad.Bucket, "0/0", range: null, Token);
        S3Exception refusal = await Assert.ThrowsAsync<S3Exception>(
            () => client.PutObjectAsync(ServiceLoad.Bucket, "new", "text"u8.ToArray(), Token));
        Assert.Equal("AccessDenied", refusal.Code);

        static string Read(XElement response, string name) =>
            Assert.Single(response.Descendants(), element => element.Name.LocalName == name).Value;
    }

    private static async Task<XElement> SignInAsync(KubeletCluster cluster, string account)
    {
        await cluster.Plane.ApplyAsync($$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: {{account}} }
            spec:
              serviceAccountName: {{account}}
              restartPolicy: Never
              securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault} }
              volumes: [{name: token, projected: {sources: [serviceAccountToken: {audience: cairn, path: token}]} }]
              containers:
                - name: client
                  image: cairn:current
                  securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]} }
                  volumeMounts: [{name: token, mountPath: /identity}]
                  command: [curl, -sS, "http://main.default.svc:9000"]
                  args:
                    - --data-urlencode
                    - WebIdentityToken@/identity/token
                    - -dAction=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=pod
                    - -dRoleArn=arn:aws:iam::000000000000:role/kubernetes.default.web
            """);
        await cluster.WaitAsync(async () => (await cluster.ListPodsAsync())
            .Single(pod => pod.Name() == account).Status.Phase is "Succeeded" or "Failed");
        return XElement.Parse(await cluster.KubectlAsync("logs", account));
    }
}
