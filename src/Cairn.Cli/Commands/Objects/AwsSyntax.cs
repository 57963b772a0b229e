using System.CommandLine;

namespace Cairn.Cli.Commands.Objects;

/// <summary>
/// The parts of the AWS CLI's command lines that have no counterpart in the options of the object commands.
/// </summary>
/// <remarks>See: docs/use/objects.md, which lists the differences.</remarks>
internal static class AwsSyntax
{
    /// <summary>The options that may precede the command and take the next word as their value.</summary>
    private static readonly string[] GlobalsWithValue =
    [
        "--endpoint-url", "--endpoint", "--profile", "--region", "--access-key", "--secret-key", "--ca-bundle",
        "--output", "--query", "--color", "--cli-read-timeout", "--cli-connect-timeout", "--cli-binary-format",
        "--cli-error-format",
    ];

    /// <summary>
    /// Returns why an option of the AWS CLI is not supported and what to do instead, or null for other names.
    /// </summary>
    public static string? FindRefusal(string option) => option switch
    {
        "--sse-c" or "--sse-c-key" or "--sse-c-copy-source" or "--sse-c-copy-source-key" =>
            "use the AWS CLI for objects that are encrypted with your own keys",
        "--request-payer" => "use the AWS CLI for buckets with Requester Pays",
        "--source-region" => "write one side as https://HOST/BUCKET/KEY, and name its region in --target-region",
        "--bucket-region" => "remove it to list the buckets of all regions",
        "--validate-same-s3-paths" =>
            "remove it; a move onto itself is always refused, but access points are not resolved",
        "--follow-symlinks" =>
            "only cp, sync and diff follow links; to move their files, use cp and then delete the links",
        "--progress-frequency" or "--progress-multiline" => "remove it; the progress is shown only in a terminal",
        "--query" or "--cli-error-format" => "use --json for output that programs can read",
        "--debug" or "--cli-auto-prompt" => "remove it",
        _ => null,
    };

    /// <summary>
    /// Accepts the global options that have no effect on "aws s3" either. The help does not show them.
    /// </summary>
    public static void AddIdleOptions(ObjectCommand command)
    {
        Option[] options =
        [
            command.AddFlag("--no-paginate", ""),
            command.AddFlag("--no-cli-pager", ""),
            command.AddFlag("--no-cli-auto-prompt", ""),
            command.AddChoice("--output", "", ["json", "text", "table", "yaml", "yaml-stream", "off"]),
            command.AddChoice("--color", "", ["on", "off", "auto"]),
            command.AddChoice("--cli-binary-format", "", ["base64", "raw-in-base64-out"]),
        ];
        Array.ForEach(options, option => option.Hidden = true);
    }

    /// <summary>Moves leading options behind an object command, and gives "--option=" its empty value.</summary>
    /// <param name="arguments">The command line. It is returned unchanged if it runs any other command.</param>
    /// <param name="isObjectCommand">Recognizes the name of an object command.</param>
    public static string[] Normalize(string[] arguments, Predicate<string> isObjectCommand)
    {
        int index = 0;
        while (index < arguments.Length && arguments[index] is ['-', '-', _, ..] and not ("--help" or "--version"))
        {
            index += GlobalsWithValue.Contains(arguments[index]) ? 2 : 1;
        }

        if (index >= arguments.Length || !isObjectCommand(arguments[index]))
        {
            return arguments;
        }

        List<string> words = [arguments[index]];
        bool hasOptionsEnded = false;
        foreach (string word in arguments[..index].Concat(arguments[(index + 1)..]))
        {
            // The parser would take the next word as the value, which is often the source.
            hasOptionsEnded |= word == "--";
            bool isEmpty = !hasOptionsEnded && word.Split('=') is [['-', '-', ..], ""];
            words.AddRange(isEmpty ? [word[..^1], ""] : [word]);
        }

        return [.. words];
    }
}
