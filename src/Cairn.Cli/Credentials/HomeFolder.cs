namespace Cairn.Cli.Credentials;

/// <summary>Expands ~ in a path, as the AWS CLI does.</summary>
internal static class HomeFolder
{
    public static string Expand(string path) =>
        Expand(path, Environment.GetEnvironmentVariable, OperatingSystem.IsWindows());

    public static string Expand(string path, Func<string, string?> environment, bool isWindows)
    {
        bool startsAtHome = path is ['~', '/', ..] || (isWindows && path is ['~', '\\', ..]);
        return startsAtHome ? environment(isWindows ? "USERPROFILE" : "HOME") + path[1..] : path;
    }
}
