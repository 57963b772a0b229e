using Cairn.Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Cairn.Cluster.Security;

/// <summary>
/// How nodes prove to each other that they belong to the same cluster, and how their traffic is protected.
/// </summary>
/// <remarks>
/// Nodes use either a shared secret or certificates. An unauthenticated connection between nodes is not possible.
/// </remarks>
public abstract class ClusterSecurity
{
    private const string ClusterSecretName = "cluster secret";

    private protected ClusterSecurity()
    {
    }

    /// <summary>Uses a shared secret, which is never sent. Each connection derives its own keys from it.</summary>
    /// <param name="secret">The secret.</param>
    /// <param name="name">What messages call the setting that it comes from.</param>
    /// <exception cref="ArgumentException">The secret is too short to withstand guessing.</exception>
    public static ClusterSecurity WithSecret(string secret, string name = ClusterSecretName) =>
        new SecretSecurity(ClusterSecret.Parse(secret), name);

    /// <summary>Uses a shared secret that can change. A change does not affect open connections.</summary>
    public static ClusterSecurity WithCurrentSecret(Func<string> secret, string name) => new RenewedSecurity(secret, name);

    /// <summary>
    /// Uses mutual TLS with ca.crt, node.crt and node.key (PEM) from a folder, and reloads them when they change.
    /// </summary>
    /// <exception cref="CertificateException">
    /// A file is missing or unreadable, or the key does not match the certificate.
    /// </exception>
    public static ClusterSecurity WithCertificates(string folder, TimeProvider time, ILogger logger) =>
        new CertificateSecurity(CertificateFolder.Open(folder, time, logger), time);

    /// <summary>Chooses the method from the settings. Certificates take precedence over a secret.</summary>
    /// <exception cref="ArgumentException">
    /// Neither is set. Nodes on several hosts do not start without one of them.
    /// </exception>
    public static ClusterSecurity From(string? secret, string? certificateFolder, TimeProvider time, ILogger logger) =>
        !string.IsNullOrEmpty(certificateFolder) ? WithCertificates(certificateFolder, time, logger)
        : !string.IsNullOrEmpty(secret) ? WithSecret(secret)
        : throw new ArgumentException(
            "Nodes must authenticate each other. Set a cluster secret (the same on all nodes), or specify a folder with "
            + "ca.crt, node.crt and node.key.");

    /// <summary>
    /// When the certificate that this node presents expires, or null if the node does not use certificates.
    /// </summary>
    public virtual DateTimeOffset? CertificateEnd => null;

    /// <summary>
    /// Performs mutual authentication as the connecting node. On failure, the caller still owns the stream.
    /// </summary>
    /// <exception cref="TransportException">
    /// The handshake failed, or the peer is not the expected node of this cluster.
    /// </exception>
    internal abstract ValueTask<SecuredStream> ConnectAsync(
        Stream stream, NodeAddress address, CancellationToken cancellationToken);

    /// <summary>Performs mutual authentication as the accepting node.</summary>
    /// <exception cref="TransportException">The peer is not a node of this cluster.</exception>
    internal abstract ValueTask<SecuredStream> AcceptAsync(Stream stream, CancellationToken cancellationToken);
}
