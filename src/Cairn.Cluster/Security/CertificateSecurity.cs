using System.Net.Security;
using System.Security.Authentication;
using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Security;

/// <summary>Mutual TLS 1.3: both nodes show a certificate of the cluster's authority.</summary>
/// <remarks>The node that connects also checks that the certificate is for the host that it meant.</remarks>
internal sealed class CertificateSecurity(CertificateFolder folder) : ClusterSecurity
{
    // Not a version of ours, only a name: what else speaks TLS does not get in by accident.
    private static readonly SslApplicationProtocol Protocol = new("cairn-cluster");

    public override DateTimeOffset? CertificateEnd => folder.Current.Own.TargetCertificate.NotAfter;

    internal override async ValueTask<SecuredStream> ConnectAsync(
        Stream stream, NodeAddress address, CancellationToken cancellationToken)
    {
        NodeCertificates certificates = folder.Current;
        SslStream tls = new(stream, leaveInnerStreamOpen: false);
        string? problem = null;
        SslClientAuthenticationOptions options = new()
        {
            TargetHost = address.Host,
            ClientCertificateContext = certificates.Own,
            CertificateChainPolicy = certificates.ChainPolicy(),
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [Protocol],
            RemoteCertificateValidationCallback = (_, _, _, errors) => (problem = Describe(errors)) is null,
        };
        try
        {
            await tls.AuthenticateAsClientAsync(options, cancellationToken);
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            throw new TransportException(
                TransportFault.Unauthenticated, $"{address} {problem ?? "did not complete the TLS handshake: " + e.Message}", e);
        }

        return new SecuredStream(tls, null, null);
    }

    internal override async ValueTask<SecuredStream> AcceptAsync(Stream stream, CancellationToken cancellationToken)
    {
        NodeCertificates certificates = folder.Current;
        SslStream tls = new(stream, leaveInnerStreamOpen: false);
        string? problem = null;
        SslServerAuthenticationOptions options = new()
        {
            ServerCertificateContext = certificates.Own,
            ClientCertificateRequired = true,
            CertificateChainPolicy = certificates.ChainPolicy(),
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [Protocol],
            RemoteCertificateValidationCallback = (_, _, _, errors) => (problem = Describe(errors)) is null,
        };
        try
        {
            await tls.AuthenticateAsServerAsync(options, cancellationToken);
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            throw new TransportException(
                problem is null ? TransportFault.Malformed : TransportFault.Unauthenticated,
                $"the peer {problem ?? "did not complete the TLS handshake: " + e.Message}",
                e);
        }

        return new SecuredStream(tls, null, null);
    }

    /// <returns>Null when nothing is wrong.</returns>
    private static string? Describe(SslPolicyErrors errors) => errors switch
    {
        SslPolicyErrors.None => null,
        _ when errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable) => "presented no certificate",
        _ when errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors) =>
            "presented a certificate that is not signed by ca.crt or is not currently valid",
        _ => "presented a certificate for a different host",
    };
}
