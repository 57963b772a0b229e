using System.CommandLine;
using System.CommandLine.Parsing;
using Cairn.Primitives.Settings;

namespace Cairn.Cli.Input;

/// <summary>What is wrong with a command line, in sentences that name the way out.</summary>
/// <remarks>
/// Purpose: the parser takes a word that begins with a dash and is no option for a value, so a typo would become a drive.
/// Here such a word is always a mistyped option. Values that begin with a dash can still be given: as --option=value, and as
/// ./-name for a path.
/// </remarks>
internal static class ArgumentProblems
{
    // Everything behind it is a value.
    private const string EndOfOptions = "--";

    // A single dash stands for standard input or output.
    private const string StandardStream = "-";

    /// <param name="parsed">The result of parsing.</param>
    /// <param name="arguments">What was parsed, as the process got it.</param>
    /// <returns>Empty when the command can run.</returns>
    public static IReadOnlyList<string> Find(ParseResult parsed, IReadOnlyList<string> arguments)
    {
        if (parsed.Action is { ClearsParseErrors: true })
        {
            return [];
        }

        Command command = parsed.CommandResult.Command;
        HashSet<string> words = [.. arguments.TakeWhile(word => word != EndOfOptions)];
        if (FindFlagWithValue(command, words) is { } flag)
        {
            return [$"{flag} takes no value"];
        }

        string[] mistyped = [.. FindMistyped(parsed, words).Distinct()];
        IEnumerable<string> others = parsed.Errors
            .Select(error => error.Message)
            // Values of a mistyped option are unknown too, and right as soon as it is.
            .Where(message => mistyped.Length == 0 || !parsed.UnmatchedTokens.Any(token => IsAbout(message, token)));
        return [.. mistyped.Select(word => Describe(word, command)), .. others.Distinct()];
    }

    /// <summary>The parser would set the flag in --delete=false, and take "false" for a path.</summary>
    private static string? FindFlagWithValue(Command command, HashSet<string> words) => words
        .Where(word => word.StartsWith("--", StringComparison.Ordinal) && word.Contains('=', StringComparison.Ordinal))
        .Select(word => word.Split('=')[0])
        .FirstOrDefault(name => command.Options.Any(option =>
            option.Arity.MaximumNumberOfValues == 0 && (option.Name == name || option.Aliases.Contains(name))));

    private static IEnumerable<string> FindMistyped(ParseResult parsed, HashSet<string> words)
    {
        IEnumerable<string> values = parsed.CommandResult.Children
            .SelectMany(child => child.Tokens.Where(token => token.Type == TokenType.Argument
                && token.Value.StartsWith(child is OptionResult ? "--" : "-", StringComparison.Ordinal)))
            .Select(token => token.Value);
        IEnumerable<string> unmatched = parsed.UnmatchedTokens.Where(token => token.StartsWith('-'));
        return values.Concat(unmatched).Where(word => word != StandardStream && words.Contains(word));
    }

    private static string Describe(string word, Command command)
    {
        string name = word.Split('=')[0];
        if ((command as CommandWithExamples)?.FindRefusal?.Invoke(name) is { } advice)
        {
            return $"{name} is not supported; {advice}";
        }

        string[] known = [.. OptionsOf(command)];
        return NearestName.Find(name, known) is { } meant
            ? $"{name} is not an option; did you mean {meant}?"
            : $"{name} is not an option";
    }

    private static IEnumerable<string> OptionsOf(Command command) => command.Options
        .Concat(command.Parents.OfType<Command>().SelectMany(parent => parent.Options.Where(option => option.Recursive)))
        .SelectMany(option => option.Aliases.Prepend(option.Name));

    private static bool IsAbout(string message, string token) => message.Contains($"'{token}'", StringComparison.Ordinal);
}
