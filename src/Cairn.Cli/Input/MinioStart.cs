using System.Collections;
using Cairn.Cli.Credentials;

namespace Cairn.Cli.Input;

/// <summary>Understands the ways in which MinIO is started: its file of variables, MINIO_OPTS and its flags.</summary>
public static class MinioStart
{
    public const string FileVariable = MinioVariableFile.Variable;
    public const string OptionsVariable = "MINIO_OPTS";

    private const string Server = "server";
    private const string CertsFlag = "--certs-dir";
    private const string ConfigFlag = "--config-dir";

    private static readonly string[] Switches = ["--quiet", "--anonymous", "--json"];

    // These choose how MinIO computes ETags. Cairn always computes them as S3 does.
    private static readonly string[] EtagSwitches = ["--compat", "--no-compat"];

    private static readonly string[] ValueFlags = [CertsFlag, ConfigFlag, "--address", "--console-address"];

    /// <summary>The environment with the variables of the file, which win as they do in MinIO.</summary>
    /// <param name="environment">The variables of the process.</param>
    /// <param name="problems">Takes a sentence for each reason not to start.</param>
    public static Dictionary<string, string> ReadVariables(IDictionary environment, ICollection<string> problems)
    {
        ArgumentNullException.ThrowIfNull(environment);
        ArgumentNullException.ThrowIfNull(problems);
        Hashtable all = new(environment);

        // MinIO's image names a file that is not there.
        if (environment[FileVariable] is string path && Path.Exists(path))
        {
            try
            {
                MinioVariableFile.Read(path, all);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                problems.Add($"{FileVariable}: {path} cannot be used: {failure.Message}");
            }
        }

        return NamedTargets.Unname(all);
    }

    /// <summary>Turns a command line for MinIO's server into one for ours. Other command lines stay as they are.</summary>
    public static string[] Translate(string[] arguments, IReadOnlyDictionary<string, string> variables)
    {
        ArgumentNullException.ThrowIfNull(arguments);
        int start = 0;
        while (start < arguments.Length && Rename(arguments[start]) is var flag && IsMinioFlag(NameOf(flag)))
        {
            start += ValueFlags.Contains(flag) ? 2 : 1;
        }

        if (arguments.ElementAtOrDefault(start) != Server)
        {
            return arguments;
        }

        List<string> words = [.. arguments.Where((_, index) => index != start).Select(Rename)];

        // MinIO's service unit puts these options on the command line as well, and a flag must not stand twice.
        HashSet<string> given = [.. words.Select(NameOf)];
        bool isWanted = true;
        string[] options = variables.GetValueOrDefault(OptionsVariable, "").Split(default(char[]), StringSplitOptions.RemoveEmptyEntries);
        foreach (string word in options.Select(word => Rename(word.Trim('"', '\''))))
        {
            isWanted = word.StartsWith('-') ? !given.Contains(NameOf(word)) : isWanted;
            words.AddRange(isWanted ? [word] : []);
        }

        words.RemoveAll(EtagSwitches.Contains);
        ReplaceConfigDirectory(words);
        bool isJson = words.Contains("--json") && !words.Exists(word => NameOf(word) == "--log-format");
        bool isQuiet = words.RemoveAll(Switches.Contains) > 0 && !words.Exists(word => NameOf(word) == "--start-summary");
        string[] format = isJson ? ["--log-format", "json"] : [];
        string[] summary = isQuiet ? ["--start-summary", "off"] : [];
        return [Server, .. format, .. summary, .. words];
    }

    /// <summary>Returns the advice for a flag of MinIO's server that Cairn lacks, or null for any other flag.</summary>
    public static string? FindRefusal(string flag) => flag switch
    {
        "--ftp" or "--sftp" => "Cairn has no FTP or SFTP server, so remove this flag and its value from the command",
        "--shutdown-timeout" => "replace it with --drain-seconds",
        "--memlimit" => "replace it with --memory",
        "--idle-timeout" or "--read-header-timeout" or "--conn-user-timeout" or "--max-idle-conns-per-host"
            or "--dns-cache-ttl" or "--log-dir" or "--log-size" => "remove this flag and its value from the command",
        _ => null,
    };

    private static string NameOf(string word) => word.Split('=')[0];

    private static bool IsMinioFlag(string name) =>
        Switches.Contains(name) || EtagSwitches.Contains(name) || ValueFlags.Contains(name);

    // MinIO also accepts its long flags with a single dash.
    private static string Rename(string word) => NameOf(word) switch
    {
        "-S" => CertsFlag + word[2..],
        "-C" => ConfigFlag + word[2..],
        var name => IsMinioFlag("-" + name) ? "-" + word : word,
    };

    // MinIO keeps its settings on the drives, and takes only the certificates from its configuration directory.
    private static void ReplaceConfigDirectory(List<string> words)
    {
        int index = words.FindIndex(word => NameOf(word) == ConfigFlag);
        if (index < 0 || words[index..] is [ConfigFlag])
        {
            return;
        }

        bool isJoined = words[index] != ConfigFlag;
        string certificates = Path.Combine(isJoined ? words[index].Split('=', 2)[1] : words[index + 1], "certs");
        words.RemoveRange(index, isJoined ? 1 : 2);
        if (Directory.Exists(certificates) && !words.Exists(word => NameOf(word) == CertsFlag))
        {
            words.InsertRange(index, [CertsFlag, certificates]);
        }
    }
}
