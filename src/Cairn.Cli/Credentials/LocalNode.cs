using System.Globalization;
using System.Net;
using Cairn.Client.S3;

namespace Cairn.Cli.Credentials;

/// <summary>Lets commands find a node that runs on this machine, and use the root credentials that it generated.</summary>
/// <remarks>
/// Purpose: the node writes a note next to its credentials file. The lines of the note are its process id, the identity of that process,
/// and its loopback addresses.
/// Invariants: the credentials are used only for those addresses, without a proxy, and only while that process runs in the caller's
/// network namespace. A server that takes over the port later therefore gets no request that is signed with them.
/// </remarks>
public sealed class LocalNode : IDisposable
{
    private const string NoteSuffix = ".node";
    private const string FileName = ".cairn-credentials";

    /// <summary>The position of the start time in /proc/PID/stat, counted from the field after the command name.</summary>
    private const int StartTimeField = 19;

    /// <summary>The credentials files of a node in the current folder, of run.sh, of cairn dev, and of the service or image.</summary>
    private static readonly string[] UsualFiles = [FileName, $"data/{FileName}", "cairn-dev/credentials", $"/var/lib/cairn/{FileName}"];

    private readonly string _note;

    private LocalNode(string note) => _note = note;

    /// <summary>Writes the note for this process, which listens on the given URLs. Disposing the result removes the note.</summary>
    /// <returns>Null if the note cannot be written. Commands then need explicit credentials.</returns>
    public static LocalNode? TryAnnounce(string credentialsFile, IEnumerable<string> addresses)
    {
        string note = credentialsFile + NoteSuffix;
        try
        {
            File.Delete(note);
            using StreamWriter writer = new(PrivateFile.Open(note, FileMode.CreateNew));
            writer.WriteLine(Environment.ProcessId);
            writer.WriteLine(ReadIdentity(Environment.ProcessId));
            foreach (Uri address in addresses.Select(text => new Uri(text)))
            {
                writer.WriteLine(address.Host is "0.0.0.0" or "[::]" or "localhost" ? OnLoopback(address) : address);
            }

            return new LocalNode(note);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        try
        {
            File.Delete(_note);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A note that stays behind is ignored once this process has ended.
        }
    }

    /// <summary>Returns the options with the address and the credentials of a local node, or null if there is no such node.</summary>
    /// <param name="options">The options so far.</param>
    /// <param name="hasEndpoint">Whether the user chose the endpoint. Only the node at that address is then accepted.</param>
    /// <param name="environment">Looks up a variable.</param>
    internal static S3ClientOptions? Find(S3ClientOptions options, bool hasEndpoint, Func<string, string?> environment)
    {
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        Uri? wanted = !hasEndpoint ? null : options.Endpoint.Host == "localhost" ? OnLoopback(options.Endpoint) : options.Endpoint;
        foreach (string file in environment("CAIRN_CREDENTIALS_FILE") is { Length: > 0 } named ? [named] : UsualFiles)
        {
            try
            {
                if (ReadAddresses(file).FirstOrDefault(address => wanted is null || address == wanted) is { } endpoint
                    && ReadKeys(file) is { } keys)
                {
                    // With TLS, the name that the user chose has to match the certificate.
                    endpoint = hasEndpoint && endpoint.Scheme == Uri.UriSchemeHttps ? options.Endpoint : endpoint;
                    return keys.ApplyTo(options) with { Endpoint = endpoint, IsPathStyle = true, BypassesProxy = true };
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or UriFormatException)
            {
                // The node has ended or belongs to another user, or the note is damaged. The caller reports that credentials are missing.
            }
        }

        return null;
    }

    private static Uri OnLoopback(Uri address) => new UriBuilder(address) { Host = "127.0.0.1" }.Uri;

    private static bool IsPrivate(string path) => OperatingSystem.IsLinux()
        && new FileInfo(path) is { Exists: true, LinkTarget: null } && PrivateFile.IsAsPrivateAsPossible(path);

    private static IEnumerable<Uri> ReadAddresses(string file) =>
        IsPrivate(file) && IsPrivate(file + NoteSuffix)
        && File.ReadAllLines(file + NoteSuffix) is [var process, var identity, .. var addresses]
        && int.TryParse(process, NumberStyles.None, CultureInfo.InvariantCulture, out int processId) && ReadIdentity(processId) == identity
            ? addresses.Select(text => new Uri(text))
                .Where(url => IPAddress.TryParse(url.Host, out IPAddress? ip) && IPAddress.IsLoopback(ip))
            : [];

    private static AccessKeys? ReadKeys(string file)
    {
        string[] lines = File.ReadAllLines(file);
        return AccessKeys.Find(
            name => lines.LastOrDefault(line => line.StartsWith(name + "=", StringComparison.Ordinal))?[(name.Length + 1)..],
            "CAIRN_ROOT_USER",
            "CAIRN_ROOT_PASSWORD");
    }

    /// <summary>Process ids are reused, so a process is identified by the boot and by its start time.</summary>
    private static string ReadIdentity(int processId)
    {
        string[] fields = File.ReadAllText($"/proc/{processId}/stat").Split(") ")[^1].Split(' ');
        string boot = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
        return fields[0] == "Z"
            ? throw new IOException("The process has ended.")
            : $"{boot} {fields[StartTimeField]} {new FileInfo("/proc/self/ns/net").LinkTarget}";
    }
}
