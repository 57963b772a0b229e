using System.Collections;
using Cairn.Provisioning.Files;

namespace Cairn.Cli.Input;

/// <summary>Understands the ways in which MinIO is started: its file of variables, MINIO_OPTS and its flags.</summary>
public static class MinioStart
{
    public const string FileVariable = "MINIO_CONFIG_ENV_FILE";
    public const string OptionsVariable = "MINIO_OPTS";

    private const string Server = "server";

    private static readonly string[] Switches = ["--quiet", "--anonymous", "--json"];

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
                ReadFile(TextInput.Decode(File.ReadAllBytes(path), path), all);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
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
        if (arguments.FirstOrDefault(argument => !Switches.Contains(argument)) != Server)
        {
            return arguments;
        }

        int start = Array.IndexOf(arguments, Server);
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

        bool isJson = words.Contains("--json") && !words.Exists(word => NameOf(word) == "--log-format");
        bool isQuiet = words.RemoveAll(Switches.Contains) > 0 && !words.Exists(word => NameOf(word) == "--start-summary");
        string[] format = isJson ? ["--log-format", "json"] : [];
        string[] summary = isQuiet ? ["--start-summary", "off"] : [];
        return [Server, .. format, .. summary, .. words];
    }

    private static string NameOf(string word) => word.Split('=')[0];

    private static string Rename(string word) => NameOf(word) == "-S" ? "--certs-dir" + word[2..] : word;

    /// <exception cref="InvalidDataException">A line sets no variable. The message leaves out its text, which may be secret.</exception>
    private static void ReadFile(string text, Hashtable variables)
    {
        foreach ((int index, string line) in text.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.TrimEntries).Index())
        {
            if (line is "" or ['#', ..])
            {
                continue;
            }

            string assignment = line.StartsWith("export ", StringComparison.Ordinal) ? line["export ".Length..] : line;
            if (assignment.Split('=', 2, StringSplitOptions.TrimEntries) is not [{ Length: > 0 } name, var value])
            {
                throw new InvalidDataException($"line {index + 1} is not NAME=VALUE");
            }

            variables[name] = value is ['"', .., '"'] or ['\'', .., '\''] ? value[1..^1] : value;
        }
    }
}
