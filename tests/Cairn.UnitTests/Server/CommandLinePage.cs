using System.CommandLine;
using System.Reflection;
using System.Text;
using Cairn.Cli;
using Cairn.Cli.Commands;
using Cairn.Server.Commands;
using Cairn.Server.Options;

namespace Cairn.UnitTests.Server;

/// <summary>Generates docs/reference/cli.md from the help of the commands.</summary>
/// <remarks>
/// Purpose: options that several commands share are printed once, as a group, and each command names its groups.
/// Invariants: a command takes a group only if its help has all options of the group with the same descriptions.
/// See: eng/packaging/manual.sh turns the headings and the code blocks of the page into the manual page cairn(1).
/// </remarks>
internal sealed class CommandLinePage
{
    private const string Introduction = """
        # Command line

        Generated from the commands' own help; do not edit.

        Options that several commands share are described once, under [shared options](#shared-options). A line that
        begins with "Shared options" names the groups that a command takes. The settings of `cairn server` and
        `cairn tables` are described in [node configuration](configuration.md) and [table settings](tables.md).

        """;

    private const string SharedIntroduction = """

        ## Shared options

        ```text
        Every command takes --help (also -h or -?), which describes all of its options, including settings.
        ```

        """;

    /// <summary>The commands whose options are settings, which have their own reference pages.</summary>
    private static readonly string[] NodeCommandNames = ["server", "tables"];

    private readonly RootCommand _root = CairnCommandLine.BuildRoot(NodeCommands.All, []);
    private readonly StringBuilder _page = new(Introduction);
    private readonly (string Name, HelpOption[] Options)[] _groups;

    private CommandLinePage()
    {
        _groups =
        [
            ("connection", ReadOptions("admin status", "--endpoint", "--insecure")),
            ("JSON", ReadOptions("admin drive", "--json", "--json")),
            ("S3 connection", ReadOptions("cp", "--endpoint", "--cli-connect-timeout")),
            ("progress", ReadOptions("cp", "--dry-run", "--no-progress")),
            ("transfer", ReadOptions("cp", "--no-follow-symlinks", "--target-virtual-host")),
            ("filter", ReadOptions("cp", "--exclude", "--page-size")),
            ("new object", ReadOptions("cp", "--content-type", "--ignore-glacier-warnings")),
        ];
    }

    public static string Create() => new CommandLinePage().Write();

    private string Write()
    {
        AppendCommand(_root, []);
        _page.Append(SharedIntroduction);
        foreach ((string name, HelpOption[] options) in _groups)
        {
            string title = char.ToUpperInvariant(name[0]) + name[1..];
            _page.Append(null, $"\n## {title} options\n\n```text\n{FormatOptions(options)}\n```\n");
        }

        _page.Append("\n## Exit codes\n\n");
        foreach (FieldInfo code in typeof(ExitCodes).GetFields())
        {
            _page.Append(null, $"- {code.GetRawConstantValue()}: {code.Name}\n");
        }

        return _page.ToString();
    }

    private void AppendCommand(Command command, string[] words)
    {
        bool hasSettings = words is [string name] && NodeCommandNames.Contains(name);
        IEnumerable<string> paragraphs = ReadHelp(words)
            .Where(paragraph => !IsPlainExample(paragraph))
            .Select(paragraph => command == _root ? paragraph : ShortenCommands(paragraph, command))
            .SelectMany(paragraph => IsOptionList(paragraph) ? Shorten(paragraph, hasSettings) : [paragraph]);
        string title = string.Join(' ', words.Prepend("cairn"));
        _page.Append(null, $"\n## `{title}`\n\n```text\n{string.Join("\n\n", paragraphs)}\n```\n");
        foreach (Command inner in command.Subcommands)
        {
            AppendCommand(inner, [.. words, inner.Name]);
        }
    }

    /// <summary>The sections of the subcommands follow, and begin with the same descriptions.</summary>
    private static string ShortenCommands(string paragraph, Command command)
    {
        if (!paragraph.StartsWith("Commands:\n", StringComparison.Ordinal))
        {
            return paragraph;
        }

        IEnumerable<string[]> lines = command.Subcommands.Select(inner => inner.Name).Chunk(8);
        return "Commands:" + string.Concat(lines.Select(names => "\n  " + string.Join("  ", names)));
    }

    /// <summary>Whether the paragraph is a single example that only adds an endpoint to the usage line.</summary>
    private static bool IsPlainExample(string paragraph) =>
        paragraph.Split('\n') is ["Examples:", "  # Through any node", _];

    /// <summary>Returns the paragraphs that replace a command's list of options.</summary>
    private IEnumerable<string> Shorten(string optionList, bool hasSettings)
    {
        HelpOption[] all = ParseOptions(optionList);
        var groups = _groups.Where(group => group.Options.All(all.Contains)).ToArray();
        HelpOption[] settings = hasSettings ? [.. all.Where(IsSetting)] : [];
        HelpOption[] own =
        [
            .. all.Where(option => !option.HasFlag("--help"))
                .Except(settings)
                .Except(groups.SelectMany(group => group.Options)),
        ];
        if (own.Length > 0)
        {
            yield return FormatOptions(own);
        }

        if (groups.Length > 0)
        {
            yield return $"Shared options: {string.Join(", ", groups.Select(group => group.Name))}.";
        }

        if (settings.Length > 0)
        {
            const int FlagsPerLine = 4;
            IEnumerable<string> lines = settings.Select(option => option.Flags[0])
                .Chunk(FlagsPerLine)
                .Select(flags => "  " + string.Join(' ', flags));
            yield return $"These options are settings, which --help describes:\n{string.Join('\n', lines)}";
        }
    }

    /// <summary>Returns a command's options from one flag to another, in the order of its help.</summary>
    private HelpOption[] ReadOptions(string command, string firstFlag, string lastFlag)
    {
        HelpOption[] options = ParseOptions(ReadHelp(command.Split(' ')).Single(IsOptionList));
        int first = Array.IndexOf(options, options.Single(option => option.HasFlag(firstFlag)));
        int last = Array.IndexOf(options, options.Single(option => option.HasFlag(lastFlag)));
        return options[first..(last + 1)];
    }

    /// <summary>Returns the paragraphs of a command's help.</summary>
    private string[] ReadHelp(string[] words)
    {
        using var output = new StringWriter();
        _root.Parse([.. words, "--help"]).Invoke(new InvocationConfiguration { Output = output });
        string text = string.Join('\n', output.ToString().Split('\n').Select(line => line.TrimEnd())).Trim();

        // The parser names the program after the running executable, which is a test here.
        return text.Replace($"Usage:\n  {RootCommand.ExecutableName}", "Usage:\n  cairn", StringComparison.Ordinal).Split("\n\n");
    }

    private static bool IsOptionList(string paragraph) => paragraph.StartsWith("Options:\n", StringComparison.Ordinal);

    private static bool IsSetting(HelpOption option) => ServerSettings.All.Concat(TableServiceSettings.All)
        .Any(setting => setting.HasFlag && !setting.IsHidden && option.HasFlag(setting.Flag));

    private static HelpOption[] ParseOptions(string optionList) =>
        [.. optionList.Split('\n').Skip(1).Select(HelpOption.Parse)];

    private static string FormatOptions(HelpOption[] options)
    {
        int width = options.Max(option => option.Label.Length);
        IEnumerable<string> lines = options.Select(option => $"  {option.Label.PadRight(width)}  {option.Description}");
        return string.Join('\n', lines.Prepend("Options:"));
    }
}
