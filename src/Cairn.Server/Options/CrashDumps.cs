namespace Cairn.Server.Options;

/// <summary>Reads the runtime's own settings for crash dumps, so that they also apply to SQL workers.</summary>
/// <remarks>See: docs/operate/troubleshooting.md.</remarks>
internal static class CrashDumps
{
    private const string DefaultPath = "/tmp/coredump";

    /// <returns>The folder in which the runtime writes the dump of this process, or null if it writes none.</returns>
    public static string? FindFolder()
    {
        if (Environment.GetEnvironmentVariable("DOTNET_DbgEnableMiniDump") != "1")
        {
            return null;
        }

        string? path = Environment.GetEnvironmentVariable("DOTNET_DbgMiniDumpName");
        return Path.GetDirectoryName(Path.GetFullPath(string.IsNullOrEmpty(path) ? DefaultPath : path));
    }
}
