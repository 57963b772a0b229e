using System.Runtime.InteropServices;
using System.Text;

namespace Cairn.Cluster.Security;

/// <summary>
/// Makes every TLS client of this process trust more certificate authorities, in addition to the system's.
/// </summary>
public static class TrustedAuthorities
{
    private const string Variable = "SSL_CERT_DIR";
    private const string SystemFolders = "/etc/ssl/certs:/etc/pki/tls/certs";

    /// <summary>Call this before the first TLS connection, which is when .NET reads the certificate folders.</summary>
    /// <param name="folder">A folder of PEM certificates, which may have any file names.</param>
    public static void Add(string folder) => _ = SetVariable(
        Encoding.UTF8.GetBytes(Variable + "\0"),
        Encoding.UTF8.GetBytes($"{folder}:{Environment.GetEnvironmentVariable(Variable) ?? SystemFolders}\0"),
        overwrite: 1);

    // .NET keeps its own copy of the environment, and reads this variable from the C library's.
    [DllImport("libc", EntryPoint = "setenv")]
    private static extern int SetVariable(byte[] name, byte[] value, int overwrite);
}
