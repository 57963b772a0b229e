using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Cairn.Client.S3;

/// <summary>The reason why a server's certificate was rejected. Its message names the remedy.</summary>
/// <remarks>Failure: the clients report it as the inner exception of an <see cref="HttpRequestException"/>.</remarks>
public sealed class CertificateException : AuthenticationException
{
    private CertificateException(string message)
        : base(message)
    {
    }

    internal static CertificateException From(SslPolicyErrors errors, X509Chain? chain, bool hasOwnAuthorities)
    {
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            return new("the server's certificate is for another name; use one of its names in the URL");
        }

        X509ChainStatusFlags status = X509ChainStatusFlags.NoError;
        foreach (X509ChainStatus problem in chain?.ChainStatus ?? [])
        {
            status |= problem.Status;
        }

        if (status.HasFlag(X509ChainStatusFlags.NotTimeValid))
        {
            return new("the server's certificate has expired or is not valid yet; renew it, or correct this machine's clock");
        }

        string remedy = hasOwnAuthorities
            ? "add its CA certificate to the configured ones"
            : "set SSL_CERT_FILE to the file with its CA certificate";
        return new($"the server's certificate is not trusted ({status}); {remedy}");
    }
}
