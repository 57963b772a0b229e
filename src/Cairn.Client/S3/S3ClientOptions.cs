using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Cairn.Client.S3;

/// <summary>Where an S3 endpoint is, and who asks.</summary>
public sealed record S3ClientOptions
{
    /// <summary>Scheme, host and port; a path is not used.</summary>
    public required Uri Endpoint { get; init; }

    public required string AccessKey { get; init; }

    public required string SecretKey { get; init; }

    /// <summary>The token of temporary credentials; null for others.</summary>
    public string? SessionToken { get; init; }

    /// <summary>How often a request is sent if it is throttled, fails on the server, is cut off or stalls.</summary>
    /// <remarks>
    /// With more than one attempt, S3Client also resumes a broken download and follows a bucket to its region.
    /// A request that stalls twice fails. A body from a stream that cannot seek is sent only once.
    /// A write whose response was lost is carried out again, so a versioned bucket may get the same version twice.
    /// AdminClient repeats only reads.
    /// </remarks>
    public int MaxAttempts { get; init; } = 1;

    /// <summary>Whether S3Client sends its requests without a signature. The keys are then not used.</summary>
    public bool IsAnonymous { get; init; }

    /// <summary>
    /// The shortest wait before the second attempt. It doubles for each further one, up to 30 seconds.
    /// </summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long a server may make no progress in connecting, receiving or responding, or
    /// <see cref="Timeout.InfiniteTimeSpan"/>. The default outlasts a cold listing, which can take a minute.
    /// </summary>
    /// <remarks>
    /// Time that the caller spends producing or consuming data does not count. An attempt that can be repeated gets
    /// half of the time. The last attempt to copy an object or to complete an upload gets eight times as much.
    /// </remarks>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(90);

    public string Region { get; init; } = "us-east-1";

    /// <summary>True: endpoint/bucket/key. False: bucket.endpoint/key, which needs the names to resolve.</summary>
    public bool IsPathStyle { get; init; } = true;

    /// <summary>
    /// Whether to connect directly, even if the environment names a proxy. Loopback is always direct.
    /// </summary>
    public bool BypassesProxy { get; init; }

    /// <summary>Connections at once; further requests wait for one.</summary>
    public int MaxConnections { get; init; } = 64;

    /// <summary>Accept any certificate, as of a test endpoint that signs its own.</summary>
    public bool AcceptsAnyCertificate { get; init; }

    /// <summary>The only certificate authorities to trust, or null to trust those of the system. The caller keeps ownership.</summary>
    public X509Certificate2Collection? TrustedAuthorities { get; init; }

    /// <summary>
    /// Opens the connections of S3Client and AdminClient, which then use neither the network nor a proxy, and dispose each stream.
    /// If it is null, they connect to the endpoint.
    /// </summary>
    public Func<CancellationToken, ValueTask<Stream>>? ConnectAsync { get; init; }

    /// <summary>Signatures carry the time; a server refuses what is too far from its own.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The Host header of requests for a bucket (empty: for none).</summary>
    public string HostOf(string bucket) =>
        IsPathStyle || bucket.Length == 0 ? Endpoint.Authority : $"{bucket}.{Endpoint.Authority}";

    /// <summary>Without the secret, which must not reach a log.</summary>
    public override string ToString() => $"{Endpoint} as {AccessKey}";

    internal SslClientAuthenticationOptions BuildTls(string? host)
    {
        var tls = new SslClientAuthenticationOptions { TargetHost = host };
        if (TrustedAuthorities is not null)
        {
            tls.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            tls.CertificateChainPolicy.CustomTrustStore.AddRange(TrustedAuthorities);
        }

        tls.RemoteCertificateValidationCallback = (_, _, chain, errors) =>
        {
            if (errors != SslPolicyErrors.None && !AcceptsAnyCertificate)
            {
                throw CertificateException.From(errors, chain, hasOwnAuthorities: TrustedAuthorities is not null);
            }

            return errors == SslPolicyErrors.None || AcceptsAnyCertificate;
        };
        return tls;
    }
}
