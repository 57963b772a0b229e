using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using k8s;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>A store with TLS outside Kubernetes, which the namespaces shop and blog share through the operator.</summary>
/// <remarks>The ExternalStores main and alias both lead to it. The chart restricts the operator to some namespaces.</remarks>
public sealed class SharedStore : IAsyncLifetime
{
    private readonly ScratchFolder _folder = new();

    internal ControlPlane Plane { get; } = new() { ReleasesClaims = true };

    internal ProcessNode Node { get; private set; } = null!;

    internal S3Client Root { get; private set; } = null!;

    internal AdminClient Admin { get; private set; } = null!;

    internal LoggedProcess Leader { get; set; } = null!;

    internal S3ClientOptions RootOptions { get; private set; } = null!;

    internal string CertificatePath => _folder.Combine("public.crt");

    public ValueTask InitializeAsync() => new(StartAsync(["storage", "shop", "blog", "doomed"], isRestricted: true));

    internal async Task StartAsync(string[] namespaces, bool isRestricted)
    {
        string managed = $"--set=namespaces={{{string.Join(',', namespaces)}}}";
        await Plane.StartAsync(namespaces, isRestricted ? [managed] : []);

        // This is what a kubelet mounts into a pod.
        string account = _folder.CreateFolder("account");
        File.Copy(Plane.CertificatePath, Path.Combine(account, "ca.crt"));
        await Plane.Kubectl.CallAsync("-n", "storage", "create", "serviceaccount", "node");
        ProgramResult token = await Plane.Kubectl.CallAsync("-n", "storage", "create", "token", "node");
        await File.WriteAllTextAsync(Path.Combine(account, "token"), token.Output.Trim());

        TestCertificate certificate = new(_folder.Location, host: "localhost");
        string pem = await File.ReadAllTextAsync(certificate.CertificatePath);
        Node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Certificate = certificate,
            DriveCount = 1,
            Environment = new Dictionary<string, string>
            {
                ["SSL_CERT_FILE"] = certificate.CertificatePath,
                ["SSL_CERT_DIR"] = account,
                ["CAIRN_IDENTITY_OPENID_CONFIG_URL_KUBERNETES"] = $"{Plane.Url}/.well-known/openid-configuration",
                ["CAIRN_IDENTITY_OPENID_CLIENT_ID_KUBERNETES"] = "cairn",
                ["CAIRN_IDENTITY_OPENID_TOKEN_PATH_KUBERNETES"] = Path.Combine(account, "token"),
            },
        });
        S3ClientOptions root = TestEndpoint.Of(Node).ToOptions() with { TrustedAuthorities = [X509Certificate2.CreateFromPem(pem)] };
        (Root, Admin) = (new S3Client(root), new AdminClient(root));
        RootOptions = root;
        await CreateRootSecretAsync("storage");
        await Plane.ApplyAsync(Store("main") + Store("alias"));
        Leader = Plane.StartOperator(leaseSeconds: 8);
        await Plane.WaitForAsync("externalstores", "storage", "main", "Connected");
    }

    public async ValueTask DisposeAsync()
    {
        await Plane.DisposeAsync();
        Root?.Dispose();
        Admin?.Dispose();
        await (Node?.DisposeAsync() ?? ValueTask.CompletedTask);
        _folder.Dispose();
    }

    internal static string Bucket(string space, string name, string fields = "", string store = "main") =>
        Manifest("Bucket", space, name, $"store: {{kind: ExternalStore, namespace: storage, name: {store}}}, {fields}");

    /// <summary>An AccessKey for the Bucket of the same name in the namespace shop.</summary>
    internal static string Key(string space, string name, string access = "ReadWrite", string fields = "", string store = "main") =>
        Manifest("AccessKey", space, name, $"store: {{kind: ExternalStore, namespace: storage, name: {store}}}, "
            + $"buckets: [{{namespace: shop, name: {name}, access: {access}}}], {fields}");

    /// <summary>A ServiceAccountRole for the account and for the Bucket in shop that have its name.</summary>
    internal static string Role(string space, string name, string access = "ReadWrite", string store = "main") =>
        Key(space, name, access, $"serviceAccountName: {name}", store)
            .Replace("kind: AccessKey", "kind: ServiceAccountRole", StringComparison.Ordinal);

    /// <summary>Returns whether the store accepts an upload, and throws for any failure but a refusal.</summary>
    internal static async Task<bool> CanWriteAsync(S3Client client, string bucket)
    {
        try
        {
            await client.PutObjectAsync(bucket, "probe", new byte[1], TestContext.Current.CancellationToken);
            return true;
        }
        catch (S3Exception failure) when (failure.Status == HttpStatusCode.Forbidden)
        {
            return false;
        }
    }

    internal static async Task AssertDeniedAsync(Task request) =>
        Assert.Equal(HttpStatusCode.Forbidden, (await Assert.ThrowsAsync<S3Exception>(() => request)).Status);

    internal string Store(string name, string namespaces = "shop, blog", string fields = "caSecret: root") => Manifest(
        "ExternalStore", "storage", name, $"endpoint: '{Node.Endpoint}', credentialsSecret: root, access: [{{namespaces: [{namespaces}], "
            + $"create: ['*'], adopt: ['*'], allowPublic: true, replicationTargets: ['{Node.Endpoint}copies']}}], "
            + $"serviceAccounts: {{audience: cairn}}, {fields}");

    internal Task CreateRootSecretAsync(string space) => Plane.Kubectl.CallAsync(
        "-n", space, "create", "secret", "generic", "root", $"--from-file=ca.crt={CertificatePath}",
        $"--from-literal=CAIRN_ROOT_USER={Node.AccessKey}", $"--from-literal=CAIRN_ROOT_PASSWORD={Node.SecretKey}");

    /// <summary>Replaces the operator, which then passes over all resources. The action runs in between.</summary>
    internal async Task RestartOperatorAsync(
        Func<Task>? whileAwayAsync = null, int healthPort = 0, int leaseSeconds = 8)
    {
        await Plane.KillOperatorAsync(Leader);
        try
        {
            await (whileAwayAsync?.Invoke() ?? Task.CompletedTask);
        }
        finally
        {
            Leader = Plane.StartOperator(healthPort: healthPort, leaseSeconds: leaseSeconds);
            await Leader.WaitForLogAsync("now the leader");
        }
    }

    internal async Task<Dictionary<string, string>> ReadSecretAsync(string space, string name)
    {
        await Plane.WaitForAsync("accesskeys", space, name, "Issued");
        return (await Plane.Client.CoreV1.ReadNamespacedSecretAsync(name, space)).Data
            .ToDictionary(pair => pair.Key, pair => Encoding.UTF8.GetString(pair.Value));
    }

    /// <summary>Waits for an AccessKey, and creates a client from nothing but its Secret.</summary>
    internal async Task<S3Client> ConnectAsync(string space, string name)
    {
        Dictionary<string, string> values = await ReadSecretAsync(space, name);
        return new S3Client(new S3ClientOptions
        {
            Endpoint = new Uri(values["AWS_ENDPOINT_URL"]),
            AccessKey = values["AWS_ACCESS_KEY_ID"],
            SecretKey = values["AWS_SECRET_ACCESS_KEY"],
            TrustedAuthorities = [X509Certificate2.CreateFromPem(values["ca.crt"])],
        });
    }

    internal async Task<KeyReport[]> ListKeysAsync(string space, string name) =>
        [.. (await Admin.ListKeysAsync(TestContext.Current.CancellationToken)).Where(key => key.Description == $"{space}/{name}")];

    internal Task DeleteAsync(string space, params string[] names) =>
        Plane.Kubectl.CallAsync(["-n", space, "delete", "--timeout=30s", .. names]);

    private static string Manifest(string kind, string space, string name, string spec) =>
        $"---\napiVersion: cairn.storage/v1alpha1\nkind: {kind}\nmetadata: {{namespace: {space}, name: {name}}}\nspec: {{{spec}}}\n";
}
