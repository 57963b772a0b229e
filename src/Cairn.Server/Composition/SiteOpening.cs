using System.Net;
using System.Net.Sockets;
using Cairn.Admin.Sites;
using Cairn.Cluster.Security;
using Cairn.Cluster.Sockets;
using Cairn.Cluster.Transport;
using Cairn.Federation;
using Cairn.Federation.Running;
using Cairn.Objects.Engine;
using Cairn.Objects.Store;
using Cairn.Security.Identities;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Composition;

/// <summary>Starts a site on TCP, with what proves that other sites belong to the federation.</summary>
public static class SiteOpening
{
    /// <summary>Precedes the secret, so that the secret of a cluster's nodes never lets a site in, nor the reverse.</summary>
    private const string Mark = "sites ";

    /// <exception cref="IOException">The port is taken.</exception>
    /// <exception cref="CertificateException">The certificates are not usable.</exception>
    public static Task<Site> StartAsync(
        SiteModel model, CredentialDirectory credentials, ObjectStore store, StoreEnvironment environment, ILoggerFactory logs)
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(credentials);
        ArgumentNullException.ThrowIfNull(environment);
        ArgumentNullException.ThrowIfNull(logs);
        ILogger logger = logs.CreateLogger("Cairn.Sites");
        ClusterSecurity security = model switch
        {
            { Certificates: { Length: > 0 } folder } => ClusterSecurity.WithCertificates(folder, environment.Time, logger),
            { Certificates: null, Secret: null } => Follow(credentials),
            _ => ClusterSecurity.WithSecret(Mark + model.Secret?.Trim(), "site secret"),
        };
        RefusalLog refusals = new(environment.Time, logger);
        TcpOptions tcp = new() { Connections = environment.Connections };
        IPAddress host = model.Listen.Host ?? (Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any);
        IdentityStore identities = credentials.Identities!;
        IdentityItems items = new(store, identities);
        try
        {
            return Site.StartAsync(new SiteParts
            {
                Options = model.Options,
                Store = store,
                Environment = environment,
                Listener = TcpNodeListener.Listen(new IPEndPoint(host, model.Listen.Port), security, refusals, tcp),
                Transport = new TcpTransport(security, tcp),
                Refusals = refusals,
                Logger = logger,
                Items = [items, new GenerationItems(identities)],
                Identities = new SharedIdentities(items, identities),
            });
        }
        catch (SocketException taken)
        {
            throw new IOException($"--site-port (CAIRN_SITE_PORT): cannot listen on {model.Listen}: {taken.Message}", taken);
        }
    }

    /// <summary>Takes the secret from the root password, also from one that is changed while the node runs.</summary>
    private static ClusterSecurity Follow(CredentialDirectory credentials)
    {
        Lock gate = new();
        Credential root = credentials.Root;
        string secret = Derive(root);
        return ClusterSecurity.WithCurrentSecret(ReadSecret, "site secret or root credential");

        string ReadSecret()
        {
            lock (gate)
            {
                if (!ReferenceEquals(root, credentials.Root))
                {
                    root = credentials.Root;
                    secret = Derive(root);
                }

                return Mark + secret;
            }
        }
    }

    private static string Derive(Credential root) =>
        new RootCredential(root.AccessKey, root.SecretKey).DeriveSecret("cairn sites 1");
}
