using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Chaos;
using Cairn.SystemTests.Harness;
using k8s;
using k8s.Models;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>Runs Stores with the real operator, control plane and nodes. See <see cref="KubeletStandIn"/> for what is not real.</summary>
[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed partial class StoreJourneyTests : IAsyncLifetime
{
    private const string Space = "storage";

    private readonly ControlPlane _plane = new();
    private KubeletStandIn? _kubelet;
    private LoggedProcess? _operator;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private KubeletStandIn Kubelet => _kubelet!;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipWhen(NodeNetwork.WhyNot() is not null, NodeNetwork.WhyNot() ?? "");
        await _plane.StartAsync([Space]);
        await KubectlAsync("label", "namespace", Space, "pod-security.kubernetes.io/enforce=restricted");
        _kubelet = new(_plane.Client, Space);
        await _kubelet.StartAsync();
        _operator = StartOperator();
    }

    public async ValueTask DisposeAsync()
    {
        if (_kubelet is not null)
        {
            await _kubelet.DisposeAsync();
            string folder = Directory.CreateDirectory(Path.Combine(RepositoryFolder.Artifacts, "system-tests")).FullName;
            await File.WriteAllLinesAsync(
                Path.Combine(folder, $"{TestContext.Current.TestMethod!.MethodName}.log"),
                [_plane.OperatorLog, .. _kubelet.Pods.Select(pod => $"=== {pod.Pod.Name()} {pod.Image}\n{pod.Log}")]);
        }

        await _plane.DisposeAsync();
    }

    [Fact]
    public async Task Store_is_upgraded_resized_and_rolled_back_under_load_while_the_operator_is_killed()
    {
        await _plane.ApplyAsync(Store("main", "drivesPerNode: 2, access: [{namespaces: [storage], create: ['*']}]"));
        await WaitForAsync("UpToDate");
        S3ClientOptions options = await ReadOptionsAsync("http");
        await _plane.ApplyAsync("""
            apiVersion: cairn.storage/v1alpha1
            kind: Bucket
            metadata: {name: load, namespace: storage}
            spec: {store: {name: main}}
            """);
        await _plane.WaitForAsync("buckets", Space, ServiceLoad.Bucket, "Provisioned");
        await using ServiceLoad load = new(options);

        await StepAsync("image: 'cairn:2'", killAfter: "Replacing the pod of node 2", nodes: 4);
        Assert.Equal(8, Kubelet.Pods.Count());
        await StepAsync("nodes: 6, erasureCode: keep", killAfter: "Adding nodes 4, 5", nodes: 6);
        string claims = await ReadClaimsAsync();
        await StepAsync("nodes: 5", killAfter: "Draining node 5", nodes: 5);
        await StepAsync("nodes: 6", killAfter: "Configuring node 5", nodes: 6);
        Assert.Equal(claims, await ReadClaimsAsync());

        const string Broken = $"image: '{PodSandbox.BrokenImage}', startTimeoutSeconds: 15";
        await StepAsync(Broken, killAfter: "Replacing the pod of node 5", nodes: 6, "RolledBack");
        Assert.Contains("exited with code 1", await WaitForAsync("RolledBack"), StringComparison.Ordinal);
        Assert.Contains("UpgradeFailed", await KubectlAsync("get", "events", "--field-selector=type=Warning"), StringComparison.Ordinal);
        await load.VerifyAsync();
        Assert.Single(Kubelet.Pods, pod => pod.Image == PodSandbox.BrokenImage);

        async Task StepAsync(string change, string killAfter, int nodes, string reason = "UpToDate")
        {
            (int requests, int seen) = (load.Requests, _operator!.Log.Length);
            await PatchAsync(change);
            await Eventually.HoldsAsync(() => _operator.Log[seen..].Contains(killAfter, StringComparison.Ordinal), killAfter);
            await _operator.DisposeAsync();
            _operator = StartOperator();
            await WaitForAsync(reason);
            load.AssertNoFailure();
            Assert.True(load.Requests > requests);
            using AdminClient admin = new(options);
            Assert.Equal(2 * nodes, (await admin.GetLayoutAsync(Token)).Drives.Count(drive => drive is { Duty: "active", Holds: > 0 }));
            Assert.Equal(Enumerable.Repeat("cairn:2", nodes), (await ReadAsync("pods", ".spec.containers[0].image")).Split(' '));
            TestContext.Current.TestOutputHelper!.WriteLine($"{DateTime.UtcNow:T} {change}: {load.Requests - requests} requests");
        }
    }

    [Fact]
    public async Task Store_with_TLS_survives_two_operators_an_API_outage_and_its_own_deletion()
    {
        using X509Certificate2 certificate = await CreateTlsSecretAsync();
        string store = Store("main", "drivesPerNode: 1, tlsSecret: tls, region: eu-west-1");
        await using LoggedProcess second = StartOperator();
        LabelMachines("a", "b", "a", "b");
        await _plane.ApplyAsync(store);
        await WaitForAsync("UpToDate");
        S3ClientOptions options = await ReadOptionsAsync("https") with { TrustedAuthorities = [certificate], Region = "eu-west-1" };
        Assert.Equal(["a", "b", "a", "b"], await ReadZonesAsync(options));
        using S3Client client = new(options);
        await client.CreateBucketAsync(ServiceLoad.Bucket, Token);
        await client.EncryptBucketAsync(ServiceLoad.Bucket, Token);
        await using ServiceLoad load = new(options);

        await PatchAsync("restart: once");
        await Eventually.HoldsAsync(() => Kubelet.Pods.Count() == 5);
        await _plane.KillApiServerAsync();
        await _plane.StartApiServerAsync();
        await WaitForAsync("UpToDate");
        await load.VerifyAsync();
        Assert.Equal(8, Kubelet.Pods.Count());

        string claims = await ReadClaimsAsync();
        await KubectlAsync("delete", "store", "main", "--wait=false");
        await Eventually.HoldsAsync(async () => await ReadAsync("pods,statefulsets,services,pdb", ".metadata.name") is "");
        V1Secret root = await _plane.Client.CoreV1.ReadNamespacedSecretAsync("main-root", Space, cancellationToken: Token);
        await KubectlAsync("delete", "secret", "main-root", "--wait=false");
        await _plane.ApplyAsync(store);
        await WaitForAsync("RootSecretLost");

        root.Metadata = new() { Name = root.Name(), Labels = root.Labels() };
        await _plane.Client.CoreV1.CreateNamespacedSecretAsync(root, Space, cancellationToken: Token);
        await WaitForAsync("UpToDate");
        await load.VerifyAsync();
        Assert.Equal(claims, await ReadClaimsAsync());
    }

    [Fact]
    public async Task Invalid_Store_names_the_field_and_starts_no_pod()
    {
        await KubectlAsync("create", "secret", "generic", "other-root", "--from-literal=password=private");
        await KubectlAsync("create", "service", "clusterip", "web", "--tcp=80");
        await _plane.ApplyAsync("""
            apiVersion: v1
            kind: PersistentVolumeClaim
            metadata: {name: data1-database-0-0, namespace: storage}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """);
        (string Name, string Fields, string Reason, string Message)[] cases =
        [
            ("main", "environment: {CAIRN_ROOT_USER: me}", "InvalidSpec", "spec.environment: The operator controls CAIRN_ROOT_USER"),
            ("typo", "nodeAffinity: {required: {}}", "InvalidSpec", "spec.nodeAffinity.required"),
            ("cpu", "resources: {requests: {cpu: 2}, limits: {cpu: 500m}}", "InvalidSpec", "spec.resources.requests"),
            ("lots", "resources: {limits: {memory: lots}}", "InvalidSpec", "spec.resources.limits.memory"),
            ("label", "podLabels: {cairn.storage/store: main}", "InvalidSpec", "spec.podLabels"),
            ("taint", "tolerations: [{key: a, operator: Maybe}]", "InvalidSpec", "spec.tolerations[0].operator"),
            ("reader", "environmentSecret: other-root", "SecretNotFound", "spec.environmentSecret"),
            ("secure", "tlsSecret: missing", "SecretNotFound", "spec.tlsSecret"),
            ("other", "nodes: 4", "SecretNotFound", "cairn.storage/store=other"),
            ("web", "nodes: 4", "NameTaken", "Service web"),
            ("database", "nodes: 4", "NameTaken", "PersistentVolumeClaim data1-database-0-0"),
        ];
        await _plane.ApplyAsync(string.Join("\n---\n", cases.Select(entry => Store(entry.Name, entry.Fields))));
        foreach ((string name, _, string reason, string message) in cases)
        {
            Assert.Contains(message, await _plane.WaitForAsync("stores", Space, name, reason), StringComparison.Ordinal);
        }

        string[] changes =
        [
            "nodes: 3", "drivesPerNode: 2", "erasureCode: big", "driveSize: 1Ti", "storageClass: a", "tlsSecret: a",
            "region: a", "stateSize: 20Gi", "stateStorageClass: a",
        ];
        foreach (string field in changes)
        {
            ProgramResult refused = await _plane.TryApplyAsync(Store("main", field));
            Assert.Contains($"spec.{field.Split(':')[0]}", refused.Errors, StringComparison.Ordinal);
        }

        Assert.Contains("metadata.name", (await _plane.TryApplyAsync(Store("a.b", "nodes: 4"))).Errors, StringComparison.Ordinal);
        Assert.Empty(await ReadAsync("statefulsets", ".metadata.name"));
    }

    private static string Store(string name, string fields) => $$"""
        apiVersion: cairn.storage/v1alpha1
        kind: Store
        metadata: {name: {{name}}, namespace: {{Space}} }
        spec: {image: 'cairn:1', minReadySeconds: 1, {{fields}} }
        """;

    // There is no cluster DNS, so the operator gets a hosts file in which the Service's name leads to the first node.
    private LoggedProcess StartOperator() => _plane.StartOperator(hostsEntry: $"{Kubelet.FirstAddress} main.{Space}.svc");

    private async Task<string> WaitForAsync(string reason, int seconds = 180)
    {
        Task<string> wait = _plane.WaitForAsync("stores", Space, "main", reason, seconds);
        await await Task.WhenAny(wait, Kubelet.Running);
        return await wait;
    }

    private async Task<string> KubectlAsync(params string[] arguments) =>
        (await _plane.Kubectl.CallAsync([.. arguments, "--namespace", Space])).Output;

    private Task<string> PatchAsync(string fields) => KubectlAsync("patch", "store", "main", "--type=merge", $"--patch=spec: {{{fields}}}");

    private Task<string> ReadAsync(string kinds, string path) => KubectlAsync("get", kinds, $"--output=jsonpath={{.items[*]{path}}}");

    private Task<string> ReadClaimsAsync() => ReadAsync("pvc", ".metadata.uid");

    private async Task<S3ClientOptions> ReadOptionsAsync(string scheme)
    {
        V1Secret root = await _plane.Client.CoreV1.ReadNamespacedSecretAsync("main-root", Space, cancellationToken: Token);
        return new()
        {
            Endpoint = new Uri($"{scheme}://main.{Space}.svc:9000"),
            AccessKey = Encoding.UTF8.GetString(root.Data["CAIRN_ROOT_USER"]),
            SecretKey = Encoding.UTF8.GetString(root.Data["CAIRN_ROOT_PASSWORD"]),
            ConnectAsync = token => Kubelet.ConnectAsync("main", token),
        };
    }

    private async Task<X509Certificate2> CreateTlsSecretAsync()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        X509Certificate2 certificate = new CertificateRequest($"CN=main.{Space}.svc", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(90));
        string pem = certificate.ExportCertificatePem();
        await KubectlAsync(
            "create", "secret", "generic", "tls",
            $"--from-literal=tls.crt={pem}", $"--from-literal=ca.crt={pem}", $"--from-literal=tls.key={key.ExportPkcs8PrivateKeyPem()}");
        await KubectlAsync("label", "secret", "tls", "cairn.storage/store=main");
        return certificate;
    }
}
