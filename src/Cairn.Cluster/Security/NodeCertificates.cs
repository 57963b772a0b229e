using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Cairn.Cluster.Security;

/// <summary>The certificate that a node presents, and the authorities that it trusts.</summary>
/// <param name="Own">The node's certificate with its key and the intermediate certificates.</param>
/// <param name="Authorities">The authorities that sign this cluster's nodes. No others are trusted.</param>
internal sealed record NodeCertificates(SslStreamCertificateContext Own, X509Certificate2Collection Authorities)
{
    /// <summary>When the first certificate of this node's chain expires, which may be that of the authority.</summary>
    public DateTimeOffset End { get; } = FindEnd(Own, Authorities);

    /// <summary>
    /// Creates the policy for checking the other node's chain. A policy has state, so each connection needs a new one.
    /// </summary>
    public X509ChainPolicy ChainPolicy(DateTimeOffset now)
    {
        X509ChainPolicy policy = CreatePolicy(Authorities);
        policy.VerificationTime = now.UtcDateTime;
        return policy;
    }

    private static DateTimeOffset FindEnd(SslStreamCertificateContext own, X509Certificate2Collection authorities)
    {
        using X509Chain chain = new() { ChainPolicy = CreatePolicy(authorities) };
        chain.ChainPolicy.ExtraStore.AddRange(own.IntermediateCertificates.ToArray());

        // The other nodes validate the chain. Only its dates matter here.
        _ = chain.Build(own.TargetCertificate);
        return chain.ChainElements.Select(element => element.Certificate).Append(own.TargetCertificate).Min(one => one.NotAfter);
    }

    private static X509ChainPolicy CreatePolicy(X509Certificate2Collection authorities)
    {
        X509ChainPolicy policy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,

            // A cluster's own authority publishes no revocation list. Its certificates are short-lived instead.
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }
}
