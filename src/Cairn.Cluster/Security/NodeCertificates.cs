using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Cairn.Cluster.Security;

/// <summary>What a node proves itself with, and whom it believes.</summary>
/// <param name="Own">Certificate with its key, and those between it and the authority.</param>
/// <param name="Authorities">Those that sign the nodes of this cluster; no others are believed.</param>
internal sealed record NodeCertificates(SslStreamCertificateContext Own, X509Certificate2Collection Authorities)
{
    /// <summary>When the first certificate of this node's chain expires, which may be that of the authority.</summary>
    public DateTimeOffset End { get; } = FindEnd(Own, Authorities);

    /// <summary>How the other node's chain is checked. A new one for each connection: it keeps state.</summary>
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

        // The other nodes judge the chain. Only its dates matter here.
        _ = chain.Build(own.TargetCertificate);
        return chain.ChainElements.Select(element => element.Certificate).Append(own.TargetCertificate).Min(one => one.NotAfter);
    }

    private static X509ChainPolicy CreatePolicy(X509Certificate2Collection authorities)
    {
        X509ChainPolicy policy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,

            // A cluster's own authority publishes no list of what it takes back; certificates are short-lived instead.
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }
}
