using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Cairn.Testing;

/// <summary>A new self-signed certificate for 127.0.0.1 and localhost. It cannot sign other certificates.</summary>
internal sealed class LoopbackCertificate : IDisposable
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    private readonly X509Certificate2 _withKey;
    private readonly byte[] _publicPart;

    public LoopbackCertificate()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        // A client that trusts several servers looks up their certificates by name.
        CertificateRequest request = new($"CN=Cairn test server {Guid.NewGuid():N}", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        names.AddDnsName("localhost");
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerAuthentication)], false));

        // Clients check the dates by real time, whatever the test's clock shows.
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using X509Certificate2 created = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(1));
        _publicPart = created.RawData;

        // TLS on Windows accepts only a key that was imported.
        _withKey = X509CertificateLoader.LoadPkcs12(created.Export(X509ContentType.Pkcs12), password: null);
    }

    public X509Certificate2 CopyPublicPart() => X509CertificateLoader.LoadCertificate(_publicPart);

    public HttpsConnectionAdapterOptions CreateServerOptions() => new() { ServerCertificate = _withKey };

    public X509ChainPolicy CreateTrust() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        CustomTrustStore = { CopyPublicPart() },
        RevocationMode = X509RevocationMode.NoCheck,
    };

    public void Dispose() => _withKey.Dispose();
}
