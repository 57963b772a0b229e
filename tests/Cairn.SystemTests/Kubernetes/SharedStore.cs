using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using k8s;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>A store with TLS outside Kubernetes, which the namespaces shop and blog share through the operator.</summary>
/// <remarks>The ExternalStores main and alias both lead to it. The chart restricts the operator to three namespaces.</remarks>
public sealed class SharedStore : IAsyncLifetime
{
    private readonly ScratchFolder _folder = new();

    internal ControlPlane Plane { get; } = new();

    internal ProcessNode Node { get; private set; } = null!;

    internal S3Client Root { get; private set; } = null!;

    internal AdminClient Admin { get; private set; } = null!;

    internal LoggedProcess Leader { get; set; } = null!;

    public async ValueTask InitializeAsync()
    {
        TestCertificate certificate = new(_folder.Location);
        string pem = await File.ReadAllTextAsync(certificate.CertificatePath);
        Node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Certificate = certificate,
            DriveCount = 1,
            Environment = new Dictionary<string, string> { ["SSL_CERT_FILE"] = certificate.CertificatePath },
        });
        S3ClientOptions root = TestEndpoint.Of(Node).ToOptions() with { TrustedAuthorities = [X509Certificate2.CreateFromPem(pem)] };
        (Root, Admin) = (new S3Client(root), new AdminClient(root));
        await Plane.StartAsync(["storage", "shop", "blog"], "--set", "namespaces={storage,shop,blog}");
        await Plane.Kubectl.CallAsync(
            "-n", "storage", "create", "secret", "generic", "root", $"--from-file=ca.crt={certificate.CertificatePath}",
            $"--from-literal=CAIRN_ROOT_USER={Node.AccessKey}", $"--from-literal=CAIRN_ROOT_PASSWORD={Node.SecretKey}");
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

    internal static async Task AssertDeniedAsync(Task request) =>
        Assert.Equal(HttpStatusCode.Forbidden, (await Assert.ThrowsAsync<S3Exception>(() => request)).Status);

    internal string Store(string name, string namespaces = "shop, blog", string fields = "caSecret: root") => Manifest(
        "ExternalStore", "storage", name, $"endpoint: '{Node.Endpoint}', credentialsSecret: root, access: [{{namespaces: [{namespaces}], "
            + $"create: ['*'], adopt: ['*'], allowPublic: true, replicationTargets: ['{Node.Endpoint}copies']}}], {fields}");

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
