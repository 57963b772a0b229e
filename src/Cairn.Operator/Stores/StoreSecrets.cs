using System.Security.Cryptography;
using Cairn.Operator.Resources;
using k8s;
using k8s.Models;

namespace Cairn.Operator.Stores;

/// <summary>Creates a Store's root Secret, and checks the Secrets that its pods can read.</summary>
/// <remarks>
/// Invariants: a pod gets only Secrets that have the Store's label. The author of a Store chooses the image, and could otherwise read
/// any Secret in the namespace. The root Secret has no owner, so it outlives the Store just as the volumes do.
/// </remarks>
internal sealed class StoreSecrets(IKubernetes client, StoreNames names)
{
    private static readonly string[] RootKeys = ["CAIRN_ROOT_USER", "CAIRN_ROOT_PASSWORD", "CAIRN_CLUSTER_SECRET"];

    /// <exception cref="ResourceException">A Secret is missing, incomplete or not meant for this Store.</exception>
    public async Task EnsureAsync(StoreSpec spec, PodSettings settings, bool hasStarted, CancellationToken cancellationToken)
    {
        if (spec.TlsSecret is { } tls)
        {
            Check("spec.tlsSecret", tls, await FindAsync(tls, cancellationToken), "tls.crt", "tls.key");
        }

        if (settings.EnvironmentSecret is { } name)
        {
            V1Secret? secret = await FindAsync(name, cancellationToken);
            Check("spec.environmentSecret", name, secret);
            NodeManifest.CheckVariables("spec.environmentSecret", secret!.Data?.Keys);
        }

        V1Secret root = await FindAsync(names.RootSecret, cancellationToken) ?? await CreateRootAsync(hasStarted, cancellationToken);
        Check("metadata.name", names.RootSecret, root, RootKeys);
    }

    private Task<V1Secret?> FindAsync(string name, CancellationToken cancellationToken) =>
        client.CoreV1.ReadNamespacedSecretAsync(name, names.Namespace, cancellationToken: cancellationToken).OrNullAsync();

    private async Task<V1Secret> CreateRootAsync(bool hasStarted, CancellationToken cancellationToken)
    {
        V1PersistentVolumeClaimList claims = await client.CoreV1.ListNamespacedPersistentVolumeClaimAsync(
            names.Namespace, labelSelector: names.Selector, cancellationToken: cancellationToken);
        if (hasStarted || claims.Items.Count > 0)
        {
            throw new ResourceException(
                "RootSecretLost",
                $"The Secret {names.RootSecret} is missing, and new keys could not decrypt the existing volumes. Restore the Secret.");
        }

        V1Secret secret = new()
        {
            Metadata = new() { Name = names.RootSecret, Labels = names.Labels },
            StringData = RootKeys.ToDictionary(key => key, _ => RandomNumberGenerator.GetHexString(40, lowercase: true)),
        };
        secret.StringData["CAIRN_MASTER_KEY"] = $"first:{Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))}";
        return await client.CoreV1.CreateNamespacedSecretAsync(secret, names.Namespace, cancellationToken: cancellationToken);
    }

    private void Check(string field, string name, V1Secret? secret, params string[] keys)
    {
        if (secret is null || !names.IsLabeled(secret.Metadata))
        {
            throw new ResourceException("SecretNotFound", $"{field}: There is no Secret {name} with the label {names.Selector}.");
        }

        if (keys.FirstOrDefault(key => secret.FindText(key) is null) is { } missing)
        {
            throw new ResourceException("InvalidSecret", $"{field}: The Secret {name} needs the key {missing}.");
        }
    }
}
