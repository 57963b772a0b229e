using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cairn.Cluster.Security;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;

namespace Cairn.Http.Hosting;

/// <summary>The certificate that clients see. A renewed one counts for new connections.</summary>
public static class HttpsCertificate
{
    /// <summary>Reads it. From then on, <c>end</c> tells when the present one ends.</summary>
    /// <exception cref="CertificateException">The certificate cannot be used.</exception>
    public static HttpsConnectionAdapterOptions Open(
        CertificateFiles files, TimeProvider time, ILogger logger, out Func<DateTimeOffset> end)
    {
        var renewed = new RenewedFiles<SslStreamCertificateContext>(
            [files.ChainPath, files.KeyPath],
            () => Read(files, logger),
            problem => Log.CertificateUnreadable(logger, problem),
            time);
        end = () => renewed.Current.TargetCertificate.NotAfter;
        return new HttpsConnectionAdapterOptions
        {
            // Kestrel wants one beforehand. What a connection gets is decided when it comes.
            ServerCertificate = renewed.Current.TargetCertificate,
            OnAuthenticate = (_, options) => options.ServerCertificateContext = renewed.Current,
            SslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        };
    }

    private static SslStreamCertificateContext Read(CertificateFiles files, ILogger logger)
    {
        try
        {
            X509Certificate2Collection chain = [];
            chain.ImportFromPemFile(files.ChainPath);
            X509Certificate2 own = X509Certificate2.CreateFromPemFile(files.ChainPath, files.KeyPath);
            Log.CertificateRead(logger, files.ChainPath, own.NotAfter);
            return SslStreamCertificateContext.Create(own, chain, offline: true);
        }
        catch (Exception failure) when (failure is CryptographicException or IOException or UnauthorizedAccessException
            or ArgumentException)
        {
            throw new CertificateException($"{files.ChainPath} and its key cannot be used: {failure.Message}", failure);
        }
    }
}
