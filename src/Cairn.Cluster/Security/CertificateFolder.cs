using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cairn.Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Cairn.Cluster.Security;

/// <summary>
/// A folder with ca.crt, node.crt and node.key. The files are checked before a handshake, and reloaded if they have
/// changed.
/// </summary>
/// <remarks>Concurrency: thread-safe.</remarks>
internal sealed class CertificateFolder
{
    private static readonly string[] Names = ["ca.crt", "node.crt", "node.key"];

    private readonly string _folder;
    private readonly ILogger _logger;
    private readonly RenewedFiles<NodeCertificates> _files;

    private CertificateFolder(string folder, TimeProvider time, ILogger logger)
    {
        _folder = folder;
        _logger = logger;
        _files = new RenewedFiles<NodeCertificates>(
            [.. Names.Select(name => Path.Combine(folder, name))],
            Read,
            problem => TransportLog.CertificatesUnreadable(logger, folder, problem),
            time);
    }

    /// <exception cref="CertificateException">
    /// The files are missing, are unreadable, or do not match each other.
    /// </exception>
    public static CertificateFolder Open(string folder, TimeProvider time, ILogger logger) => new(folder, time, logger);

    public string Folder => _folder;

    public NodeCertificates Current => _files.Current;

    private NodeCertificates Read()
    {
        foreach (string name in Names)
        {
            if (!File.Exists(Path.Combine(_folder, name)))
            {
                throw new CertificateException($"There is no {name} in {_folder}; the folder must contain {string.Join(", ", Names)}.");
            }
        }

        try
        {
            X509Certificate2Collection authorities = [];
            authorities.ImportFromPemFile(Path.Combine(_folder, Names[0]));
            X509Certificate2Collection chain = [];
            chain.ImportFromPemFile(Path.Combine(_folder, Names[1]));
            X509Certificate2 own = X509Certificate2.CreateFromPemFile(
                Path.Combine(_folder, Names[1]), Path.Combine(_folder, Names[2]));
            chain.AddRange(authorities);
            NodeCertificates certificates = new(SslStreamCertificateContext.Create(own, chain, offline: true), authorities);
            TransportLog.CertificatesRead(_logger, _folder, certificates.End);
            return certificates;
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CertificateException($"The certificates in {_folder} cannot be used: {e.Message}", e);
        }
    }
}
