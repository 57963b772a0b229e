namespace Cairn.Cli;

/// <summary>How the user can type the name of this program.</summary>
internal static class OwnProgram
{
    private const string ShortName = "cairn";

    /// <summary>The short name where the shell finds it; else the path of this process, as in a build that is not installed.</summary>
    public static string Name { get; } = IsOnPath(Environment.GetEnvironmentVariable("PATH") ?? "")
        ? ShortName
        : Environment.ProcessPath ?? ShortName;

    private static bool IsOnPath(string path) =>
        path.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Any(folder => File.Exists(
                Path.Combine(folder, OperatingSystem.IsWindows() ? ShortName + ".exe" : ShortName)));
}
