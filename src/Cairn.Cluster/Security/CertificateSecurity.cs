using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Cairn.Cluster.Transport;

namespace Cairn.Cluster.Security;

/// <summary>Mutual TLS 1.3: both nodes present a certificate that the cluster's authority signed.</summary>
/// <remarks>
/// The connecting node also checks that the certificate is for the host that it intended to reach. Certificates are
/// checked only during the handshake, so an open connection survives their expiry.
/// </remarks>
internal sealed class CertificateSecurity(CertificateFolder folder, TimeProvider time) : ClusterSecurity
{
    private const string Afterwards = "No restart is needed. If the certificate should be valid now, check this node's clock.";

    // This name carries no version. It only keeps other TLS applications from connecting by accident.
    private static readonly SslApplicationProtocol Protocol = new("cairn-cluster");

    public override DateTimeOffset? CertificateEnd => folder.Current.End;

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
            CertificateChainPolicy = certificates.ChainPolicy(time.GetUtcNow()),
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [Protocol],
            RemoteCertificateValidationCallback = (_, _, chain, errors) => (problem = Describe(errors, chain)) is null,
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

        // In TLS 1.3 the other node checks this node's certificate afterwards, and closes the connection without giving a reason.
        if (DescribeDates(certificates.Own.TargetCertificate) is { } own)
        {
            await tls.DisposeAsync();
            throw new TransportException(
                TransportFault.Unauthenticated,
                $"This node's certificate {own}. Renew it (cairn certs), and replace the files in {folder.Folder}. {Afterwards}");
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
            CertificateChainPolicy = certificates.ChainPolicy(time.GetUtcNow()),
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [Protocol],
            RemoteCertificateValidationCallback = (_, _, chain, errors) => (problem = Describe(errors, chain)) is null,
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

    /// <returns>A description of the problem, or null if there is none.</returns>
    private string? Describe(SslPolicyErrors errors, X509Chain? chain) => errors switch
    {
        SslPolicyErrors.None => null,
        _ when errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable) => "presented no certificate",
        _ when errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors) =>
            DescribeDates(chain) ?? "presented a certificate that is not signed by ca.crt or is not valid for a node",
        _ => "presented a certificate for a different host",
    };

    /// <returns>Null when the dates of all certificates are valid.</returns>
    private string? DescribeDates(X509Chain? chain)
    {
        X509Certificate2[] certificates = [.. chain?.ChainElements.Select(element => element.Certificate) ?? []];

        // The authority comes first, because renewing the node's certificate does not help while the authority has expired.
        if (certificates.Skip(1).Select(DescribeDates).FirstOrDefault(problem => problem is not null) is { } ofAuthority)
        {
            return $"presented a certificate whose authority {ofAuthority}. Create a new authority and new certificates "
                + $"(cairn certs, with a new --out directory), and replace the files on all nodes. {Afterwards}";
        }

        return certificates.Length > 0 && DescribeDates(certificates[0]) is { } ofNode
            ? $"presented a certificate that {ofNode}. Renew it (cairn certs), and replace the files on that node. {Afterwards}"
            : null;
    }

    private string? DescribeDates(X509Certificate2 certificate)
    {
        DateTimeOffset now = time.GetUtcNow();
        DateTimeOffset start = certificate.NotBefore;
        DateTimeOffset end = certificate.NotAfter;
        if (now > end)
        {
            return $"expired at {end:u}";
        }

        return now < start ? $"is not valid before {start:u}" : null;
    }
}
