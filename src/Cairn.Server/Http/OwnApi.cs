using System.Security.Cryptography;
using Cairn.Admin.Calls;
using Cairn.Client.S3;
using Cairn.Hosting;
using Cairn.Http.Hosting;
using Cairn.Security.Identities;

namespace Cairn.Server.Http;

/// <summary>Lets a node call its own S3 and admin APIs with the ordinary clients, and with the permissions of root.</summary>
/// <remarks>
/// Invariants: the requests are signed, authorized, traced and audited like any others. Their secret key is random, exists only in
/// this process, and is valid only on an endpoint that has no address. Certificates, proxies, the root password and the setting that
/// turns root access off therefore have no effect on it.
/// Concurrency: any caller. The endpoint starts with the first connection.
/// </remarks>
internal sealed class OwnApi : IAsyncDisposable
{
    private readonly Lazy<Task<InProcessEndpoint>> _endpoint;

    public OwnApi(ApiEndpoint api, ApiParts parts)
    {
        Credential credential = new(parts.Credentials.Root.AccessKey, RandomNumberGenerator.GetHexString(64));
        _endpoint = new(() => InProcessEndpoint.StartAsync(api.CreateOwnHandler(credential), parts.Logs));
        Options = new S3ClientOptions
        {
            Endpoint = new Uri("http://own-node.invalid"),
            AccessKey = credential.AccessKey,
            SecretKey = credential.SecretKey,
            Region = parts.Options.Region,
            ConnectAsync = async _ => await (await _endpoint.Value).ConnectAsync(),
        };
    }

    /// <summary>The options for an S3Client or an AdminClient.</summary>
    public S3ClientOptions Options { get; }

    public async ValueTask DisposeAsync()
    {
        if (_endpoint.IsValueCreated)
        {
            await (await _endpoint.Value).DisposeAsync();
        }
    }
}
