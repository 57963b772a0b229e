using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Cairn.Client.S3;
using Cairn.Operator.Resources;
using k8s;
using k8s.Models;

namespace Cairn.Operator.Connections;

/// <summary>Keeps the last working connection to each store in a Secret of the operator's own namespace.</summary>
/// <remarks>
/// Purpose: access must be revocable after the store's resource, its Secrets or their whole namespace have been
/// deleted. A finalizer on those Secrets would not do, because the operator's Role disappears with the namespace.
/// If an ExternalStore is pointed at another store, its former connection is kept as that of a deleted resource.
/// </remarks>
internal sealed class SavedConnections(ResourceClient resources)
{
    private const string Label = $"{ResourceKind.Group}/connection";

    private const string DeploymentKey = "deployment";
    private const string SuccessorKey = "successor";

    private ICoreV1Operations Api => resources.Kubernetes.CoreV1;

    private string Space => resources.OwnNamespace;

    public static string GetName(ResourceKey store) => $"cairn.{store.Kind.Plural}.{store.Namespace}.{store.Name}";

    public static StoreRules ReadRules(V1Secret saved) =>
        JsonSerializer.Deserialize<StoreRules>(Require(saved, "rules"), Resource.JsonOptions)!;

    /// <summary>Returns the ExternalStore that had this connection until it was pointed at another store, or null.</summary>
    public static ResourceKey? FindSuccessor(ResourceKey store, V1Secret saved) =>
        saved.FindText(SuccessorKey) is { } name ? store with { Name = name } : null;

    public static S3ClientOptions ReadOptions(V1Secret saved)
    {
        X509Certificate2Collection? authorities = null;
        if (saved.FindText("ca.crt") is { } pem)
        {
            authorities = [];
            authorities.ImportFromPem(pem);
        }

        return new S3ClientOptions
        {
            Endpoint = new Uri(Require(saved, "endpoint")),
            AccessKey = Require(saved, "accessKey"),
            SecretKey = Require(saved, "secretKey"),
            Region = Require(saved, "region"),
            TrustedAuthorities = authorities,
            StallTimeout = StoreAddress.StallTimeout,
        };
    }

    public Task<V1Secret?> FindAsync(ResourceKey store, CancellationToken cancellationToken) =>
        Api.ReadNamespacedSecretAsync(GetName(store), Space, cancellationToken: cancellationToken).OrNullAsync();

    public async Task<List<ResourceKey>> ListAsync(CancellationToken cancellationToken)
    {
        V1SecretList secrets =
            await Api.ListNamespacedSecretAsync(Space, labelSelector: Label, cancellationToken: cancellationToken);
        List<ResourceKey> stores = [];
        foreach (V1Secret secret in secrets.Items)
        {
            if (secret.Name().Split('.', 4) is [_, _, var space, var name])
            {
                stores.Add(new StoreReference(name, Kind: secret.GetLabel(Label)).Resolve(space));
            }
        }

        return stores;
    }

    /// <summary>Saves a connection that the store has just accepted.</summary>
    public Task EnsureAsync(Resource store, S3ClientOptions options, CancellationToken cancellationToken) =>
        WriteAsync(store.Key, Describe(store, options), cancellationToken);

    /// <summary>Does the same for an ExternalStore, and keeps the former connection if that led to another store.</summary>
    public async Task EnsureExternalAsync(
        Resource store, S3ClientOptions options, Func<Task<string>> readDeploymentAsync, CancellationToken cancellationToken)
    {
        V1Secret? saved = await FindAsync(store.Key, cancellationToken);
        string? former = saved?.FindText("endpoint");
        string? known = saved?.FindText(DeploymentKey);
        bool hasMoved = former != options.Endpoint.AbsoluteUri;
        string deployment = known is null || hasMoved ? await readDeploymentAsync() : known;
        if (saved is not null && former is not null && hasMoved && deployment != known)
        {
            string mark = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{former} {known}")))[..8];
            Dictionary<string, string> kept = saved.Data.ToDictionary(pair => pair.Key, pair => saved.FindText(pair.Key) ?? "");
            kept[SuccessorKey] = store.Name;
            await WriteAsync(store.Key with { Name = $"{store.Name}.former-{mark}" }, kept, cancellationToken);
        }

        await WriteAsync(store.Key, new(Describe(store, options)) { [DeploymentKey] = deployment }, cancellationToken);
    }

    /// <summary>Fails with a conflict if the Secret has changed since it was read.</summary>
    public Task RemoveAsync(V1Secret saved, CancellationToken cancellationToken)
    {
        V1DeleteOptions options = new() { Preconditions = new() { ResourceVersion = saved.ResourceVersion() } };
        return Api.DeleteNamespacedSecretAsync(saved.Name(), Space, options, cancellationToken: cancellationToken);
    }

    private static Dictionary<string, string> Describe(Resource store, S3ClientOptions options) => new()
    {
        // With the UID, a new resource always rewrites the Secret, which makes a concurrent removal fail.
        ["uid"] = store.Uid,
        ["endpoint"] = options.Endpoint.AbsoluteUri,
        ["accessKey"] = options.AccessKey,
        ["secretKey"] = options.SecretKey,
        ["region"] = options.Region,
        ["ca.crt"] = options.TrustedAuthorities?.ExportCertificatePems() ?? "",
        ["rules"] = JsonSerializer.Serialize(store.ReadSpec<StoreRules>(), Resource.JsonOptions),
    };

    private async Task WriteAsync(ResourceKey store, Dictionary<string, string> values, CancellationToken cancellationToken)
    {
        string name = GetName(store);
        V1Secret secret = await FindAsync(store, cancellationToken) ?? new() { Metadata = new() { Name = name } };
        if (secret.GetLabel(Label) == store.Kind.Name
            && values.All(value => (secret.FindText(value.Key) ?? "") == value.Value))
        {
            return;
        }

        secret.SetLabel(Label, store.Kind.Name);
        secret.Data = values.ToDictionary(value => value.Key, value => Encoding.UTF8.GetBytes(value.Value));
        if (secret.ResourceVersion() is null)
        {
            await Api.CreateNamespacedSecretAsync(secret, Space, cancellationToken: cancellationToken);
        }
        else
        {
            await Api.ReplaceNamespacedSecretAsync(secret, name, Space, cancellationToken: cancellationToken);
        }
    }

    private static string Require(V1Secret saved, string key) => saved.FindText(key) ?? throw new ResourceException(
        "InvalidSecret", $"The Secret {saved.Namespace()}/{saved.Name()} has lost the key {key}. Delete the Secret.");
}
