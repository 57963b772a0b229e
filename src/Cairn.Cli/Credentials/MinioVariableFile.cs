using System.Collections;
using Cairn.Provisioning.Files;

namespace Cairn.Cli.Credentials;

/// <summary>The file in which a MinIO server may have its variables, including its root credential.</summary>
internal static class MinioVariableFile
{
    public const string Variable = "MINIO_CONFIG_ENV_FILE";

    /// <summary>Sets the variables that the file assigns.</summary>
    /// <exception cref="IOException">A line is wrong. The message leaves out its text, which may be secret.</exception>
    public static void Read(string path, Hashtable variables)
    {
        string text = TextInput.Decode(File.ReadAllBytes(path), path).ReplaceLineEndings("\n");
        foreach ((int index, string line) in text.Split('\n', StringSplitOptions.TrimEntries).Index())
        {
            if (line is "" or ['#', ..])
            {
                continue;
            }

            string assignment = line.StartsWith("export ", StringComparison.Ordinal) ? line["export ".Length..] : line;
            if (assignment.Split('=', 2, StringSplitOptions.TrimEntries) is not [{ Length: > 0 } name, var value])
            {
                throw new IOException($"line {index + 1} is not NAME=VALUE");
            }

            variables[name] = value is ['"', .., '"'] or ['\'', .., '\''] ? value[1..^1] : value;
        }
    }
}
