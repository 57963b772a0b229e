using Cairn.Server.Options;

namespace Cairn.Server.Commands;

/// <summary>Translates the command lines of container images into Cairn commands.</summary>
internal static class ImageCommand
{
    /// <summary>
    /// The image's default command, "start", becomes "tables" if the settings name an external store, and "server" otherwise.
    /// MinIO's "gateway s3 DIRECTORY" becomes "server DIRECTORY". Any other command line is returned unchanged.
    /// </summary>
    public static string[] Translate(string[] arguments, IReadOnlyDictionary<string, string> variables) => arguments switch
    {
        ["start"] => [TableServiceSettings.Read(_ => null, variables, isOwnProcess: false, out _).Store is null ? "server" : "tables"],
        ["gateway", "s3", .. var rest] => ["server", .. rest],

        // Kubernetes runs the first word of a command as the executable, so the image has a link named gateway.
        ["s3", .. var rest] when OperatingSystem.IsLinux()
            && Path.GetFileName(File.ReadAllText("/proc/self/cmdline").Split('\0')[0]) == "gateway" =>
            ["server", .. rest],
        _ => arguments,
    };
}
