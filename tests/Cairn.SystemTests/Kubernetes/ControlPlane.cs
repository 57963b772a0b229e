using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cairn.SystemTests.Harness;
using k8s;
using k8s.Models;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>A real etcd, API server and controller manager on loopback, with the operator's chart installed.</summary>
/// <remarks>
/// By default, there is neither a scheduler nor a kubelet, and the operator runs as a process with the chart's
/// arguments and account. In the network of a machine, the scheduler and all controllers run.
/// </remarks>
internal sealed class ControlPlane : IAsyncDisposable
{
    public const string OperatorNamespace = "cairn-system";
    private const string Release = "cairn-operator";

    private readonly ScratchFolder _folder = new();
    private readonly int _port = FreePorts.Pick();
    private readonly List<LoggedProcess> _servers = [];
    private readonly List<LoggedProcess> _operators = [];
    private readonly MachineNetwork? _network;
    private LoggedProcess? _apiServer;
    private string[] _operatorArguments = [];

    public ControlPlane(MachineNetwork? network = null)
    {
        _network = network;
        _ = new TestCertificate(_folder.Location, IPAddress.Parse("10.0.0.1"), "kubernetes", "kubernetes.default.svc");
        using var key = RSA.Create(2048);
        File.WriteAllText(_folder.Combine("accounts.key"), key.ExportRSAPrivateKeyPem());
        string token = RandomNumberGenerator.GetHexString(32);
        File.WriteAllText(_folder.Combine("tokens.csv"), $"{token},admin,1,system:masters\n");
        var admin = KubernetesClientConfiguration.BuildConfigFromConfigFile(WriteKubeconfig("admin", token, "default"));
        admin.Host = $"https://127.0.0.1:{network?.Forward(_port) ?? _port}";
        Client = new k8s.Kubernetes(admin);
    }

    /// <summary>A client with all permissions.</summary>
    public IKubernetes Client { get; }

    /// <summary>Whether deleted claims lose their finalizer. A namespace with claims cannot end otherwise.</summary>
    public bool ReleasesClaims { get; init; }

    public ForeignProgram Kubectl => Program("kubectl");

    public ForeignProgram Helm => Program("helm");

    public string KubeconfigPath => _folder.Combine("admin.yaml");

    /// <summary>The output of all operators that were started.</summary>
    public string OperatorLog => string.Join("\n---\n", _operators.Select(process => process.Log));

    /// <summary>The address of the API server, which is also the issuer of its tokens.</summary>
    public string Url => $"https://127.0.0.1:{_port}";

    public string CertificatePath => _folder.Combine("public.crt");

    /// <summary>The key with which the API server signs tokens.</summary>
    public string SigningKeyPath => _folder.Combine("accounts.key");

    private string EtcdUrl => $"http://127.0.0.1:{_port + 1}";

    /// <summary>Starts the servers, creates the namespaces and installs the chart.</summary>
    public async Task StartAsync(string[] namespaces, params string[] helmArguments)
    {
        _servers.Add(new LoggedProcess(
            Program("etcd"),
            $"--listen-client-urls={EtcdUrl}", $"--advertise-client-urls={EtcdUrl}", $"--listen-peer-urls=http://127.0.0.1:{_port + 2}"));
        await StartApiServerAsync();
        await ApplyAsync(string.Concat(
            namespaces.Append(OperatorNamespace).Select(name => $"---\napiVersion: v1\nkind: Namespace\nmetadata: {{name: {name}}}\n")));
        string chart = Path.Combine(RepositoryFolder.Root, "deploy/helm/cairn-operator");
        await Helm.CallAsync(["install", Release, chart, "--namespace", OperatorNamespace, .. helmArguments]);

        // The garbage collector looks for new kinds only every 30 seconds, so it starts after the chart has defined them.
        StartControllers();
        ProgramResult token = await Kubectl.CallAsync("create", "token", Release, "--namespace", OperatorNamespace);
        WriteKubeconfig("operator", token.Output.Trim(), OperatorNamespace);
        V1Deployment deployment = await Client.AppsV1.ReadNamespacedDeploymentAsync(Release, OperatorNamespace);
        _operatorArguments = [.. deployment.Spec.Template.Spec.Containers[0].Args];
    }

    public async Task StartApiServerAsync()
    {
        // As on Amazon EKS, the discovery document names the keys at an address that pods cannot reach.
        string[] addresses = _network is null
            ? ["--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"]
            : [$"--advertise-address={_network.Address}", $"--service-account-jwks-uri={Url}/openid/v1/jwks"];
        LoggedProcess server = _apiServer = new(
            Program("kube-apiserver"),
            [
                .. addresses, $"--etcd-servers={EtcdUrl}", $"--secure-port={_port}",
                "--tls-cert-file=public.crt", "--tls-private-key-file=private.key",
                "--token-auth-file=tokens.csv", "--authorization-mode=RBAC", "--service-cluster-ip-range=10.0.0.0/24",
                $"--service-account-issuer={Url}", "--service-account-key-file=accounts.key",
                "--service-account-signing-key-file=accounts.key", "--kubelet-preferred-address-types=InternalIP",
            ]);
        _servers.Add(server);
        await server.WaitForLogAsync("Serving securely");
        await Eventually.HoldsAsync(async () => (await Kubectl.RunAsync(["get", "--raw=/readyz"])).ExitCode == 0);
    }

    public ValueTask KillApiServerAsync() => _apiServer!.DisposeAsync();

    /// <summary>Starts one more operator. Disposing the result kills it.</summary>
    public LoggedProcess StartOperator(string? hostsEntry = null, int healthPort = 0, int leaseSeconds = 4)
    {
        const string WithOwnHosts = "echo \"$0\" >hosts.$$; mount --bind hosts.$$ /etc/hosts; exec \"$@\"";
        string[] wrapper = hostsEntry is null ? [] : ["unshare", "--mount", "sh", "-ec", WithOwnHosts, hostsEntry];
        LoggedProcess process = new(
            new ForeignProgram("/usr/bin/env", _folder.Location, new Dictionary<string, string>()),
            [
                .. wrapper, CairnExecutable.FilePath,
                .. _operatorArguments.Select(argument => argument.Replace("*:8080", $"127.0.0.1:{healthPort}", StringComparison.Ordinal)),
                "--kubeconfig=operator.yaml", $"--lease-seconds={leaseSeconds}",
            ]);
        _operators.Add(process);
        return process;
    }

    /// <summary>Kills the leader and removes its lease, so that the next operator leads at once.</summary>
    public async Task KillOperatorAsync(LoggedProcess leader)
    {
        await leader.DisposeAsync();
        await Kubectl.CallAsync("-n", OperatorNamespace, "delete", $"lease/{Release}", "--ignore-not-found");
    }

    public async Task ApplyAsync(string yaml) => (await TryApplyAsync(yaml)).EnsureSuccess();

    public async Task<ProgramResult> TryApplyAsync(string yaml)
    {
        string file = _folder.Combine($"{Guid.NewGuid():N}.yaml");
        await File.WriteAllTextAsync(file, "---\n" + yaml);
        return await Kubectl.RunAsync(["apply", "--filename", file]);
    }

    /// <summary>Reads one of the operator's resources.</summary>
    public Task<JsonObject> GetAsync(string plural, string space, string name) =>
        Client.CustomObjects.GetNamespacedCustomObjectAsync<JsonObject>("cairn.storage", "v1alpha1", space, plural, name);

    /// <summary>Waits until a condition has the reason for the current spec, and returns its message.</summary>
    public async Task<string> WaitForAsync(string plural, string space, string name, string reason, int seconds = 30)
    {
        long deadline = Environment.TickCount64 + (seconds * 1000);
        while (true)
        {
            JsonObject resource = await GetAsync(plural, space, name);
            foreach (JsonNode? condition in resource["status"]?["conditions"]?.AsArray() ?? [])
            {
                bool isCurrent = JsonNode.DeepEquals(condition!["observedGeneration"], resource["metadata"]!["generation"]);
                if (isCurrent && (string?)condition["reason"] == reason)
                {
                    return (string)condition["message"]!;
                }
            }

            Assert.True(Environment.TickCount64 < deadline, $"{space}/{name} never had {reason}: {resource["status"]}\n{OperatorLog}");
            await Task.Delay(100, TestContext.Current.CancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (LoggedProcess process in _operators.Concat(_servers))
        {
            await process.DisposeAsync();
        }

        Client.Dispose();
        _folder.Dispose();
    }

    private void StartControllers()
    {
        string[] common = ["--kubeconfig=admin.yaml", "--secure-port=0", "--leader-elect=false", "--kube-api-qps=200"];
        string[] options =
        [
            "--controllers=statefulset,garbagecollector,namespace,serviceaccount,disruption,endpointslice,"
                + "clusterrole-aggregation" + (ReleasesClaims ? ",persistentvolumeclaim-protection-controller" : ""),
        ];
        if (_network is not null)
        {
            _servers.Add(new LoggedProcess(Program("kube-scheduler"), common));
            options =
                ["--use-service-account-credentials", "--root-ca-file=public.crt", "--flex-volume-plugin-dir=flex"];
        }

        _servers.Add(new LoggedProcess(Program("kube-controller-manager"), [.. common, .. options]));
    }

    private ForeignProgram Program(string name) => new(
        Path.Combine(_network?.ProgramFolder ?? Path.Combine(InstalledPrograms.KubernetesFolder, "bin"), name),
        _folder.Location,
        new Dictionary<string, string> { ["KUBECONFIG"] = KubeconfigPath });

    private string WriteKubeconfig(string user, string token, string space)
    {
        string path = _folder.Combine($"{user}.yaml");
        File.WriteAllText(path, $"""
            apiVersion: v1
            kind: Config
            current-context: test
            clusters:
              - name: test
                cluster:
                  server: https://127.0.0.1:{_port}
                  certificate-authority: {_folder.Combine("public.crt")}
            users:
              - name: {user}
                user:
                  token: "{token}"
            contexts:
              - name: test
                context:
                  cluster: test
                  user: {user}
                  namespace: {space}
            """);
        return path;
    }
}
