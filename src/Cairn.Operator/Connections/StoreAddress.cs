using System.Security.Cryptography.X509Certificates;
using Cairn.Client.S3;
using Cairn.Operator.Resources;
using k8s;
using k8s.Models;

namespace Cairn.Operator.Connections;

/// <summary>How to reach a store. These fields are in the status of a Store and in the spec of an ExternalStore.</summary>
/// <param name="Endpoint">The URL of the S3 API.</param>
/// <param name="CredentialsSecret">A Secret with the keys CAIRN_ROOT_USER and CAIRN_ROOT_PASSWORD.</param>
/// <param name="CaSecret">A Secret with the key ca.crt. Without that key, the system's authorities are trusted.</param>
/// <param name="Region">The region of the store.</param>
internal sealed record StoreAddress(string? Endpoint, string? CredentialsSecret, string? CaSecret = null, string Region = "us-east-1")
{
    /// <summary>This is well below the timeout of a pass, which can therefore report a store that hangs.</summary>
    public static TimeSpan StallTimeout { get; } = TimeSpan.FromSeconds(20);

    /// <summary>Reads the Secrets from the namespace of the store's resource.</summary>
    public async Task<S3ClientOptions> ReadOptionsAsync(IKubernetes client, string space, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(Endpoint, UriKind.Absolute, out Uri? endpoint)
            || endpoint is not { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" })
        {
            throw ResourceException.Invalid("spec.endpoint", "Expected a URL without a path, such as https://s3.example.com:9000.");
        }

        X509Certificate2Collection? authorities = null;
        if (CaSecret is not null && (await ReadAsync(CaSecret)).FindText("ca.crt") is { } pem)
        {
            authorities = [];
            authorities.ImportFromPem(pem);
        }

        V1Secret credentials = await ReadAsync(CredentialsSecret);
        return new S3ClientOptions
        {
            Endpoint = endpoint,
            AccessKey = Require("CAIRN_ROOT_USER"),
            SecretKey = Require("CAIRN_ROOT_PASSWORD"),
            Region = Region,
            TrustedAuthorities = authorities,
            StallTimeout = StallTimeout,
        };

        async Task<V1Secret> ReadAsync(string? name) =>
            await client.CoreV1.ReadNamespacedSecretAsync(name, space, cancellationToken: cancellationToken).OrNullAsync()
            ?? throw new ResourceException("SecretNotFound", $"The store's Secret {space}/{name} does not exist.");

        string Require(string key) => credentials.FindText(key)?.TrimEnd('\r', '\n')
            ?? throw new ResourceException("InvalidSecret", $"The store's Secret {space}/{CredentialsSecret} needs the key {key}.");
    }
}
