using Cairn.TablesApi.Configuration;

namespace Cairn.TablesApi.Hosting;

/// <summary>Turns the command lines of containers into commands of Cairn.</summary>
public static class ImageCommand
{
    /// <summary>
    /// "start" is the image's default: it means tables where their settings name a store elsewhere, and otherwise server.
    /// MinIO's "gateway s3 DIRECTORY" means server. Any other command line stays as it is.
    /// </summary>
    public static string[] Translate(string[] arguments, IReadOnlyDictionary<string, string> variables) => arguments switch
    {
        ["start"] => [ServiceFlags.Read(variables, isOwnProcess: false, out _).Store is null ? "server" : "tables"],
        ["gateway", "s3", .. var rest] => ["server", .. rest],

        // Kubernetes takes the first word of a command for the program, and the image has a link of that name.
        ["s3", .. var rest] when Path.GetFileName(File.ReadAllText("/proc/self/cmdline").Split('\0')[0]) == "gateway" =>
            ["server", .. rest],
        _ => arguments,
    };
}
