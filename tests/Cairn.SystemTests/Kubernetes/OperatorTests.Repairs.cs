using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;
using k8s;
using k8s.Models;
using static Cairn.SystemTests.Kubernetes.SharedStore;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>Changes that the operator has not made, and the conventions of Kubernetes.</summary>
public sealed partial class OperatorTests
{
    [Fact]
    public async Task A_namespace_that_has_lost_its_store_and_the_operators_role_still_ends_and_loses_its_key()
    {
        await store.CreateRootSecretAsync("doomed");
        await Plane.ApplyAsync((store.Store("main", "doomed") + Bucket("shop", "doomed") + Key("shop", "doomed"))
            .Replace("namespace: storage", "namespace: doomed", StringComparison.Ordinal)
            .Replace("namespace: shop", "namespace: doomed", StringComparison.Ordinal));
        using S3Client client = await store.ConnectAsync("doomed", "doomed");

        await store.RestartOperatorAsync(async () =>
        {
            await Plane.Kubectl.CallAsync("delete", "namespace/doomed", "--wait=false");
            await Eventually.HoldsAsync(async () =>
                (await Plane.Kubectl.CallAsync("-n", "doomed", "get", "roles,secrets,externalstores")).Output is "");
        });

        await Eventually.HoldsAsync(async () =>
            (await Plane.Kubectl.CallAsync("get", "namespace/doomed", "--ignore-not-found")).Output is "");
        Assert.Empty(await store.ListKeysAsync("doomed", "doomed"));
        Assert.False(await CanWriteAsync(client, "doomed"));
    }

    [Fact]
    public async Task A_disabled_key_blocks_its_name_until_an_administrator_removes_it()
    {
        string manifests = Bucket("shop", "blocked") + Key("shop", "blocked");
        await Plane.ApplyAsync(manifests);
        string id = (await store.ReadSecretAsync("shop", "blocked"))["AWS_ACCESS_KEY_ID"];
        await store.Admin.DisableKeyAsync(id, Token);

        await store.DeleteAsync("shop", "bucket/blocked", "accesskey/blocked");
        await Plane.ApplyAsync(manifests);
        await Plane.WaitForAsync("accesskeys", "shop", "blocked", "KeyDisabled");
        KeyReport kept = Assert.Single(await store.ListKeysAsync("shop", "blocked"));
        Assert.DoesNotContain("Allow", kept.Policy.ToString(), StringComparison.Ordinal);

        await store.Admin.RemoveKeyAsync(id, Token);
        using S3Client client = await store.ConnectAsync("shop", "blocked");
        Assert.True(await CanWriteAsync(client, "blocked"));
    }

    [Fact]
    public async Task A_key_that_the_store_refuses_is_reported_and_replaced()
    {
        await Plane.ApplyAsync(Bucket("shop", "dead") + Key("shop", "dead"));
        string id = (await store.ReadSecretAsync("shop", "dead"))["AWS_ACCESS_KEY_ID"];
        await store.Admin.EditKeyAsync(new() { AccessKey = id, SecretKey = "another-secret-key" }, Token);
        await store.Admin.DetachPolicyAsync(new() { Policy = "readwrite", User = "kubernetes-keys" }, Token);

        await Plane.ApplyAsync(Key("shop", "dead", "WriteOnly"));
        await store.Leader.WaitForLogAsync("shop/dead: KeyRefused");
        await Plane.WaitForAsync("accesskeys", "shop", "dead", "Issued", seconds: 90);
        using S3Client client = await store.ConnectAsync("shop", "dead");
        Assert.True(await CanWriteAsync(client, "dead"));
    }

    [Fact]
    public async Task A_sweep_spares_the_keys_of_other_clusters_and_of_unmanaged_namespaces()
    {
        await Plane.ApplyAsync(Bucket("shop", "swept") + Key("shop", "swept"));
        await store.ReadSecretAsync("shop", "swept");
        KeyReport issued = Assert.Single(await store.ListKeysAsync("shop", "swept"));
        string policy = issued.Policy.ToString()!;
        await AddAsync("SWEEP1", "shop/foreign", policy.Replace("/cluster/", "/cluster/2", StringComparison.Ordinal));
        await AddAsync("SWEEP2", "default/unmanaged", policy);
        await AddAsync("SWEEP3", "shop/older", policy.Replace("/cluster/", "", StringComparison.Ordinal));

        await store.DeleteAsync("shop", "accesskey/swept");
        await Eventually.HoldsAsync(async () => await store.ListKeysAsync("shop", "older") is []);
        Assert.Single(await store.ListKeysAsync("shop", "foreign"));
        Assert.Single(await store.ListKeysAsync("default", "unmanaged"));

        Task AddAsync(string id, string owner, string json) => store.Admin.CreateKeyAsync(
            new() { AccessKey = id, User = issued.User, Description = owner, Policy = JsonElement.Parse(json) }, Token);
    }

    [Fact]
    public async Task A_store_that_an_ExternalStore_no_longer_leads_to_loses_its_keys_and_roles()
    {
        await using ProcessNode other = await ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1 });
        await Plane.Kubectl.CallAsync(
            "-n", "storage", "create", "secret", "generic", "other",
            $"--from-literal=CAIRN_ROOT_USER={other.AccessKey}", $"--from-literal=CAIRN_ROOT_PASSWORD={other.SecretKey}");
        await Plane.ApplyAsync(store.Store("moving") + Bucket("shop", "moved", store: "moving") + Key("shop", "moved", store: "moving")
            + Role("shop", "moved", store: "moving") + Bucket("shop", "staying") + Key("shop", "staying"));
        using S3Client moved = await store.ConnectAsync("shop", "moved");
        using S3Client staying = await store.ConnectAsync("shop", "staying");
        await Plane.WaitForAsync("serviceaccountroles", "shop", "moved", "Bound");

        // Another address of the same store changes nothing.
        await PointAsync(new UriBuilder(store.Node.Endpoint) { Host = "localhost" }.Uri, "root");
        Assert.DoesNotContain("former", await ListSecretsAsync(), StringComparison.Ordinal);
        Assert.True(await CanWriteAsync(moved, "moved"));

        await PointAsync(other.Endpoint, "other");
        await store.RestartOperatorAsync();
        await Eventually.HoldsAsync(async () => !(await store.Admin.ListRolesAsync(Token))
            .Any(role => role.Description?.StartsWith("shop/moved/", StringComparison.Ordinal) == true));
        Assert.False(await CanWriteAsync(moved, "moved"));
        Assert.True(await CanWriteAsync(staying, "staying"));
        await store.DeleteAsync("shop", "serviceaccountrole/moved", "accesskey/moved", "bucket/moved");
        await store.DeleteAsync("storage", "externalstore/moving");

        async Task PointAsync(Uri endpoint, string secret)
        {
            string patch = JsonSerializer.Serialize(new { spec = new { endpoint, credentialsSecret = secret } });
            await Plane.Kubectl.CallAsync("-n", "storage", "patch", "externalstore/moving", "--type=merge", "-p", patch);
            await Plane.WaitForAsync("externalstores", "storage", "moving", "Connected");
        }

        async Task<string> ListSecretsAsync() => (await Plane.Kubectl.CallAsync("get", "secrets", "-A", "-o", "name")).Output;
    }

    [Fact]
    public async Task Stores_that_hang_do_not_delay_a_healthy_one()
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        string[] names = [.. Enumerable.Range(0, 40).Select(index => $"silent-{index}")];
        await Plane.ApplyAsync(string.Concat(names.Select(name => store.Store(name)))
            .Replace(store.Node.Endpoint.ToString(), $"http://{silent.LocalEndpoint}/", StringComparison.Ordinal));

        await Plane.ApplyAsync(store.Store("prompt"));
        await Plane.WaitForAsync("externalstores", "storage", "prompt", "Connected", seconds: 15);
        await Plane.WaitForAsync("externalstores", "storage", names[0], "Unreachable", seconds: 50);
        await store.DeleteAsync("storage", ["externalstores", "--wait=false", .. names]);
    }

    [Fact]
    public async Task The_operator_serves_metrics()
    {
        const string Series = "cairn_operator_resources{kind=\"ExternalStore\",ready=\"true\"} ";
        int port = FreePorts.Pick(1);
        await store.RestartOperatorAsync(healthPort: port);
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });

        await Eventually.HoldsAsync(async () => !(await ReadAsync()).Contains(Series + "0", StringComparison.Ordinal));
        Assert.Contains(Series, await ReadAsync(), StringComparison.Ordinal);
        Assert.Contains("cairn_operator_leader 1\n", await ReadAsync(), StringComparison.Ordinal);

        Task<string> ReadAsync() => http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics"), Token);
    }

    [Fact]
    public async Task Every_field_has_a_description()
    {
        var kinds = await Plane.Client.ApiextensionsV1.ListCustomResourceDefinitionAsync(cancellationToken: Token);

        Assert.NotEmpty(kinds.Items);
        Assert.All(kinds.Items, kind => Check(kind.Name(), kind.Spec.Versions[0].Schema.OpenAPIV3Schema));

        static void Check(string path, V1JSONSchemaProps schema)
        {
            Assert.True(schema.Description is { Length: > 0 }, $"{path} has no description.");
            if (schema.Items is JsonElement items)
            {
                schema = KubernetesJson.Deserialize<V1JSONSchemaProps>(items.GetRawText());
            }

            // Kubernetes describes the metadata itself.
            foreach (var field in schema.Properties?.Where(field => field.Key != "metadata") ?? [])
            {
                Check($"{path}.{field.Key}", field.Value);
            }
        }
    }
}
