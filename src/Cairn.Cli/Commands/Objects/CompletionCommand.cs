using System.CommandLine;
using Cairn.Cli.Transfers;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Objects;

/// <summary><c>cairn completion</c>: prints a script for a shell, and computes the suggestions that the script asks for.</summary>
internal static class CompletionCommand
{
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(10);

    // Keys are chosen by other people, so no script lets the shell expand a suggestion.
    private static readonly Dictionary<string, string> Scripts = new()
    {
        ["bash"] = """
            _cairn() {
              local word
              COMPREPLY=()
              while IFS= read -r word; do
                [[ $word == */ ]] && compopt -o nospace 2>/dev/null
                [[ $COMP_WORDBREAKS == *:* ]] && word=${word#s3:}
                printf -v word %q "$word"
                COMPREPLY+=("$word")
              done < <("$1" completion bash --line "${COMP_LINE:0:COMP_POINT}" 2>/dev/null)
            }
            complete -o default -F _cairn cairn
            """,
        ["zsh"] = """
            _cairn() {
              local -a found=(${(f)"$($words[1] completion zsh --line "${words[1,CURRENT]}" 2>/dev/null)"})
              (( $#found )) || { _files; return }
              compadd -S '' -- ${(M)found:#*/}
              compadd -- ${found:#*/}
              return 0
            }
            compdef _cairn cairn
            """,
        ["fish"] = "complete -c cairn -a '(cairn completion fish --line (commandline -cp) 2>/dev/null)'",
    };

    public static Command Build()
    {
        Argument<string> shell = new("SHELL") { Description = "The shell." };
        shell.AcceptOnlyFromAmong([.. Scripts.Keys]);
        Option<string?> line = new("--line") { Description = "Print the suggestions for this command line instead.", HelpName = "text" };
        var command = new CommandWithExamples(
            "completion",
            "Prints a script that completes commands, options, buckets and keys in a shell.",
            [new("Add this line to ~/.bashrc", "source <(cairn completion bash)")]);
        command.Add(shell);
        command.Add(line);
        command.SetAction(async (parsed, _) => (parsed.GetValue(line) is { } typed
            ? await SuggestAsync(parsed.RootCommandResult.Command, typed)
            : [Scripts[parsed.GetRequiredValue(shell)]]).ToList().ForEach(Console.WriteLine));
        return command;
    }

    private static async Task<IEnumerable<string>> SuggestAsync(Command root, string line)
    {
        // NUL cannot occur in an argument, so it can stand in for an escaped space while the line is split.
        string[] words =
            [.. line.TrimStart().Replace("\\ ", "\0", StringComparison.Ordinal).Split(' ').Select(word => word.Replace('\0', ' '))];
        string last = words[^1];
        string[] earlier = [.. words.SkipLast(1).Skip(1).Where(word => word.Length > 0)];
        Command command = root.Parse(earlier).CommandResult.Command;
        IEnumerable<string> candidates = last.StartsWith(Operand.Scheme, StringComparison.Ordinal) ? await ListAsync(earlier, last)
            : (last.StartsWith('-') ? command.Options : command.Subcommands.AsEnumerable<Symbol>())
                .Where(symbol => !symbol.Hidden).Select(symbol => symbol.Name);
        return candidates.Where(word => word.StartsWith(last, StringComparison.Ordinal) && !word.Any(char.IsControl));
    }

    private static async Task<IEnumerable<string>> ListAsync(string[] earlier, string url)
    {
        try
        {
            Command flags = new("flags");
            using S3Client client = new(new ConnectionOptions(flags).Read(flags.Parse(earlier), Environment.GetEnvironmentVariable));
            using CancellationTokenSource limit = new(ListTimeout);
            if (url.IndexOf('/', Operand.Scheme.Length) < 0)
            {
                return (await client.ListBucketsAsync(limit.Token)).Select(bucket => $"{Operand.Scheme}{bucket.Name}/");
            }

            var typed = Operand.Parse(url);
            S3ObjectPage page = await client.ListObjectsAsync(typed.Bucket!, new() { Prefix = typed.Path, Delimiter = "/" }, limit.Token);
            return page.CommonPrefixes.Concat(page.Objects.Select(listed => listed.Key)).Select(key => $"{typed with { Path = key }}");
        }
        catch (Exception failure) when (failure is UsageException || TransferReport.IsExpected(failure))
        {
            return [];
        }
    }
}
