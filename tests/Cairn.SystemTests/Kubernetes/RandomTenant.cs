using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace Cairn.SystemTests.Kubernetes;

/// <summary>The namespace of one seed, with one resource of each kind and the Secret of its ExternalStore.</summary>
/// <remarks>The Store gets no running pods, so only the ownership of its objects is checked.</remarks>
internal sealed class RandomTenant(SharedStore store, int seed)
{
    private const string Group = "cairn.storage";
    private const string Version = "v1alpha1";
    private const string Name = "app";
    private const string RootSecret = "Secret";
    private const string Role = "ServiceAccountRole";

    // Some repairs wait for the operator's pass of once a minute, and all seeds compete for the processor.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(4);
    private static readonly string[] Kinds = [RootSecret, "ExternalStore", "Bucket", "AccessKey", Role, "Store"];

    private readonly Random _random = new(seed);
    private readonly string _space = $"seed-{seed}";
    private readonly List<string> _steps = [];
    private readonly HashSet<(string Id, string Secret, string Owner)> _seenKeys = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IKubernetes Api => store.Plane.Client;

    public async Task ApplyAllAsync()
    {
        _steps.Add("apply all");
        await TryAsync(Api.CoreV1.CreateNamespaceAsync(new() { Metadata = new() { Name = _space } }));
        string[] kinds = [.. Kinds];
        _random.Shuffle(kinds);
        foreach (string kind in kinds)
        {
            await ApplyAsync(kind);
        }
    }

    /// <summary>Takes a few random steps. Like a GitOps tool, it does not wait for their effects.</summary>
    public async Task StepAsync()
    {
        for (int left = _random.Next(1, 5); left > 0; left--)
        {
            await Task.Delay(_random.Next(1500), Token);
            await ReadKeyAsync();
            string kind = Kinds[_random.Next(Kinds.Length)];
            string action = _random.Next(100) switch
            {
                < 50 => "apply",
                < 64 => "Background",
                < 70 => "Foreground",
                < 82 => "Orphan",
                < 91 => "force",
                < 99 => "restore",
                _ => "namespace",
            };
            _steps.Add($"{action} {kind}");
            await TryAsync(ActAsync(action, kind));
        }
    }

    public async Task VerifyAsync()
    {
        long deadline = Environment.TickCount64 + (long)Timeout.TotalMilliseconds;
        while (await FindDifferenceAsync() is { } difference)
        {
            if (Environment.TickCount64 > deadline)
            {
                IEnumerable<string> log = store.Plane.OperatorLog.Split('\n')
                    .Where(line => line.Contains($"{_space}/", StringComparison.Ordinal));
                Assert.Fail($"Seed {seed}: {difference}\n{string.Join(", ", _steps)}\n{string.Join('\n', log)}");
            }

            await Task.Delay(TimeSpan.FromSeconds(4), Token);
        }

        // Revocation, unlike repair, must be complete by now.
        string? owner = GetUid(await FindAsync("AccessKey"));
        foreach (var key in _seenKeys.Where(key => key.Owner != owner))
        {
            Assert.False(await CanWriteAsync(key.Id, key.Secret), $"Seed {seed}: a deleted key still writes.");
        }
    }

    private static string Plural(string kind) => $"{kind.ToLowerInvariant()}s";

    private static string? GetUid(JsonNode? resource) => (string?)resource?["metadata"]!["uid"];

    private static bool MayWrite(JsonNode resource) =>
        (string?)resource["spec"]!["buckets"]![0]!["access"] == "ReadWrite";

    private static string? GetReason(JsonNode? resource) => (string?)resource?["status"]?["conditions"]?.AsArray()
        .FirstOrDefault(condition => (string?)condition!["type"] == "Ready")?["reason"];

    /// <summary>Returns false if an object is missing or exists already, or if its namespace is ending.</summary>
    private static async Task<bool> TryAsync(Task call)
    {
        try
        {
            await call;
            return true;
        }
        catch (HttpOperationException failure) when (failure.Response.StatusCode
            is HttpStatusCode.NotFound or HttpStatusCode.Conflict or HttpStatusCode.Forbidden)
        {
            return false;
        }
    }

    private static async Task<T?> OrNullAsync<T>(Task<T> read)
        where T : class => await TryAsync(read) ? await read : null;

    private async Task ActAsync(string action, string kind)
    {
        if (action == "namespace")
        {
            await Api.CoreV1.DeleteNamespaceAsync(_space);
            return;
        }

        if (action != "apply")
        {
            await TryAsync(DeleteAsync(kind, action));
        }

        if (action is "apply" or "restore")
        {
            await TryAsync(Api.CoreV1.CreateNamespaceAsync(new() { Metadata = new() { Name = _space } }));
            await ApplyAsync(kind);
        }
    }

    private async Task DeleteAsync(string kind, string action)
    {
        if (kind == RootSecret)
        {
            await Api.CoreV1.DeleteNamespacedSecretAsync("root", _space);
            return;
        }

        bool skipsCleanup = action is "force" or "restore";
        V1DeleteOptions options = new() { PropagationPolicy = skipsCleanup ? "Background" : action };
        await Api.CustomObjects.DeleteNamespacedCustomObjectAsync(Group, Version, _space, Plural(kind), Name, options);
        if (skipsCleanup)
        {
            V1Patch patch = new("""{"metadata": {"finalizers": null}}""", V1Patch.PatchType.MergePatch);
            await Api.CustomObjects.PatchNamespacedCustomObjectAsync(patch, Group, Version, _space, Plural(kind), Name);
        }
    }

    private async Task ApplyAsync(string kind)
    {
        if (kind == RootSecret)
        {
            V1Secret root = await Api.CoreV1.ReadNamespacedSecretAsync("root", "storage");
            root.Metadata = new() { Name = root.Name() };
            await TryAsync(Api.CoreV1.CreateNamespacedSecretAsync(root, _space));
            return;
        }

        var reference = new { Kind = "ExternalStore", Name };
        object[] buckets = [new { Name, Access = _random.Next(4) == 0 ? "ReadOnly" : "ReadWrite" }];
        object spec = kind switch
        {
            "ExternalStore" => new
            {
                store.Node.Endpoint,
                CredentialsSecret = "root",
                CaSecret = "root",
                ServiceAccounts = new { Audience = "cairn" },
                Access = new[] { new { Namespaces = new[] { _space }, Create = new[] { _space } } },
            },
            "Bucket" => new { Store = reference, BucketName = _space },
            "AccessKey" => new { Store = reference, Buckets = buckets },
            Role => new { Store = reference, Buckets = buckets, ServiceAccountName = "default" },
            _ => new { Image = "cairn:1", Nodes = 1, DrivesPerNode = 1 },
        };

        // The operator polls a Store without pods every second, so only some seeds have one.
        if (kind != "Store" || seed % 5 == 0)
        {
            var resource = new { ApiVersion = $"{Group}/{Version}", Kind = kind, Metadata = new { Name }, Spec = spec };
            string json = JsonSerializer.Serialize(resource, JsonSerializerOptions.Web);
            await Api.CustomObjects.PatchNamespacedCustomObjectAsync(
                new V1Patch(json, V1Patch.PatchType.ApplyPatch), Group, Version, _space, Plural(kind), Name,
                fieldManager: "test", force: true);
        }
    }

    private Task<JsonObject?> FindAsync(string kind) => OrNullAsync(
        Api.CustomObjects.GetNamespacedCustomObjectAsync<JsonObject>(Group, Version, _space, Plural(kind), Name));

    private async Task<(string Id, string Secret, string Owner)?> ReadKeyAsync()
    {
        V1Secret? secret = await OrNullAsync(Api.CoreV1.ReadNamespacedSecretAsync(Name, _space));
        if (secret?.OwnerReferences() is not [var owner])
        {
            return null;
        }

        var key = (Read("AWS_ACCESS_KEY_ID"), Read("AWS_SECRET_ACCESS_KEY"), owner.Uid);
        _seenKeys.Add(key);
        return key;

        string Read(string name) => Encoding.UTF8.GetString(secret.Data[name]);
    }

    private async Task<bool> CanWriteAsync(string id, string secret)
    {
        using S3Client client = new(store.RootOptions with { AccessKey = id, SecretKey = secret });
        return await SharedStore.CanWriteAsync(client, _space);
    }

    private async Task<string?> FindDifferenceAsync()
    {
        if ((await OrNullAsync(Api.CoreV1.ReadNamespaceAsync(_space)))?.DeletionTimestamp() is not null)
        {
            return "The namespace does not end.";
        }

        bool hasSecret = await TryAsync(Api.CoreV1.ReadNamespacedSecretAsync("root", _space));
        bool isConnected = hasSecret && await FindAsync("ExternalStore") is not null;
        bool hasBucket = await FindAsync("Bucket") is not null;
        (string Kind, string Reason, bool IsExpected)[] states =
        [
            ("ExternalStore", "Connected", hasSecret), ("Bucket", "Provisioned", isConnected),
            ("AccessKey", "Issued", isConnected && hasBucket), (Role, "Bound", isConnected && hasBucket),
            ("Store", "Forming", true),
        ];
        Dictionary<string, JsonObject?> found = [];
        foreach ((string kind, string reason, bool isExpected) in states)
        {
            found[kind] = await FindAsync(kind);
            bool isEnding = found[kind]?["metadata"]!["deletionTimestamp"] is not null;
            bool hasReason = GetReason(found[kind]) == reason;
            if (found[kind] is { } resource && (isEnding || hasReason != isExpected))
            {
                return $"The {kind} has not settled: {resource.ToJsonString()}";
            }
        }

        V1StatefulSet? set = await OrNullAsync(Api.AppsV1.ReadNamespacedStatefulSetAsync($"{Name}-0", _space));
        if (set?.OwnerReferences()?.SingleOrDefault()?.Uid != GetUid(found["Store"]))
        {
            return "The StatefulSet does not belong to the Store.";
        }

        string? bucket = GetUid(found["Bucket"]);
        return await CompareKeysAsync(hasBucket ? found["AccessKey"] : null, isConnected)
            ?? await CompareRoleAsync(hasBucket ? found[Role] : null, bucket, isConnected);
    }

    // Without a connection, a resource may keep the key that it had, but gets no new one.
    private async Task<string?> CompareKeysAsync(JsonNode? resource, bool isConnected)
    {
        KeyReport[] keys = await store.ListKeysAsync(_space, Name);
        var current = await ReadKeyAsync();
        string? uid = GetUid(resource);
        if (keys.Any(key => uid is null || _seenKeys.Any(seen => seen.Id == key.AccessKey && seen.Owner != uid)))
        {
            return "The store has a key without a resource or a Bucket.";
        }

        if (resource is null || !isConnected)
        {
            return null;
        }

        bool isRight = current is { } held && keys is [var only] && only.AccessKey == held.Id
            && await CanWriteAsync(held.Id, held.Secret) == MayWrite(resource);
        return isRight ? null : $"The Secret does not match the {keys.Length} keys in the store, or their permissions.";
    }

    private async Task<string?> CompareRoleAsync(JsonNode? resource, string? bucketUid, bool isConnected)
    {
        RoleReport[] roles = await store.Admin.ListRolesAsync(Token);
        if (Array.Find(roles, other => other.Name == $"kubernetes.{_space}.{Name}") is not { } role)
        {
            return resource is not null && isConnected ? "The role is missing." : null;
        }

        string policy = role.Policy.ToString()!;
        bool isRight = resource is not null
            && role.Description == $"{_space}/{Name}/{GetUid(resource)}"
            && policy.Contains(bucketUid!, StringComparison.Ordinal)
            && policy.Contains("s3:PutObject", StringComparison.Ordinal) == MayWrite(resource);
        return isRight ? null : $"The role does not match a resource: {role}";
    }
}
