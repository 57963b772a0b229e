using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Cairn.Brokers;

/// <summary>What the operator has set for one broker, checked.</summary>
internal sealed class BrokerOptions(IReadOnlyDictionary<string, string> values)
{
    public const string Authority = "CERT_AUTHORITY";

    /// <summary>The receiver keeps the last event of each key, and not all events.</summary>
    public bool IsNamespace => !string.Equals(this["FORMAT"], "access", StringComparison.OrdinalIgnoreCase);

    public string? this[string name] => values.GetValueOrDefault(name);

    public bool IsOn(string name, bool byDefault = false) => this[name] is { } text ? text.ToLowerInvariant() is "on" or "true" : byDefault;

    /// <summary>Reads the files anew, so that a renewed certificate counts from the next connection on.</summary>
    public void ApplyTls(SslClientAuthenticationOptions tls)
    {
        if (this[Authority] is { } authority)
        {
            tls.CertificateChainPolicy = ReadTrust(authority);
        }

        if (this["CLIENT_CERT"] is { } certificate)
        {
            tls.ClientCertificates = [X509Certificate2.CreateFromPemFile(certificate, this["CLIENT_KEY"])];
        }

        if (IsOn("TLS_SKIP_VERIFY"))
        {
#pragma warning disable CA5359 // The operator asked for it in so many words.
            tls.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
#pragma warning restore CA5359
        }
    }

    /// <summary>Trusts the certificates of a file, and no others.</summary>
    public static X509ChainPolicy ReadTrust(string file)
    {
        X509ChainPolicy policy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(file);
        return policy;
    }
}
