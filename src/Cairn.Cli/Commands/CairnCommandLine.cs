using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Cairn.Cli.Commands.Backup;
using Cairn.Cli.Commands.Objects;
using Cairn.Cli.Input;
using Cairn.Cli.Mc;
using Cairn.Cli.Output;

namespace Cairn.Cli.Commands;

/// <summary>The command line of <c>cairn</c>: one root command, its help, and the translation to exit codes.</summary>
/// <remarks>
/// Purpose: the client commands live here; the executable adds the commands that need the server's own layers.
/// Failure: a wrong command line ends with Usage, an exception with Failure and one line on standard error.
/// </remarks>
public static class CairnCommandLine
{
    /// <summary>Parses and runs.</summary>
    /// <param name="arguments">As the process got them.</param>
    /// <param name="nodeCommands">Commands that work on drives directly and therefore cannot live in this library.</param>
    /// <returns>One of <see cref="ExitCodes"/>.</returns>
    public static async Task<int> RunAsync(string[] arguments, IEnumerable<LazyCommand> nodeCommands)
    {
        if (OperatingSystem.IsWindows())
        {
            WindowsConsole.UseUtf8();
        }

        if (arguments is ["mc", .. var ofMc])
        {
            return await McProgram.RunAsync(ofMc);
        }

        arguments = AwsSyntax.Normalize(arguments, ObjectCommands.Contains);
        RootCommand root = BuildRoot(nodeCommands, arguments);
        ParseResult parsed = Parse(root, arguments);
        if (!OperatingSystem.IsLinux() && FindLinuxCommand(parsed, nodeCommands) is { } name)
        {
            await Console.Error.WriteLineAsync(
                $"cairn {name}: this command runs only on Linux; use a Linux machine or a container. "
                + "The client commands, such as cp, sync, admin and sql, run on this system.");
            return ExitCodes.Unavailable;
        }

        IReadOnlyList<string> problems = ArgumentProblems.Find(parsed, arguments);
        if (problems.Count > 0)
        {
            foreach (string message in problems)
            {
                await Console.Error.WriteLineAsync($"cairn: {message}");
            }

            string command = NameOf(parsed.CommandResult.Command);
            await Console.Error.WriteLineAsync($"Try 'cairn{command} --help'.");
            return ExitCodes.Usage;
        }

        try
        {
            // Commands own their signals: draining a server takes longer than the parser's grace period.
            return await parsed.InvokeAsync(new InvocationConfiguration
            {
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null,
            });
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidOperationException)
        {
            await Console.Error.WriteLineAsync($"cairn: {failure.Message}");
            return ExitCodes.Failure;
        }
    }

    /// <summary>Parses the arguments. "@types" can be a file to copy and "@timestamp" a field, not a file of further arguments.</summary>
    internal static ParseResult Parse(RootCommand root, string[] arguments) =>
        ObjectCommands.TakesFileNames(arguments) || SourceOptions.NamesFields(arguments)
            ? root.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = null })
            : root.Parse(arguments);

    /// <summary>Returns the top-level command if it needs Linux, unless the command line only asks for help.</summary>
    internal static string? FindLinuxCommand(ParseResult parsed, IEnumerable<LazyCommand> nodeCommands)
    {
        string? name = parsed.RootCommandResult.Children.OfType<CommandResult>().FirstOrDefault()?.Command.Name;
        bool needsLinux = ListCommands(nodeCommands).Any(command => command.Name == name && command.NeedsLinux);
        return needsLinux && parsed.Action is not { ClearsParseErrors: true } ? name : null;
    }

    private static string NameOf(Command command) =>
        command is RootCommand ? "" : $"{command.Parents.OfType<Command>().Select(NameOf).FirstOrDefault()} {command.Name}";

    /// <summary>Builds the root with the commands that the arguments need. Each further command would slow down every call.</summary>
    internal static RootCommand BuildRoot(IEnumerable<LazyCommand> nodeCommands, string[] arguments)
    {
        LazyCommand[] all = ListCommands(nodeCommands);
        LazyCommand[] needed = arguments switch
        {
            ["--version"] => [],
            ["completion", ..] => all,
            [var first, ..] when Array.Find(all, command => command.Name == first) is { } named => [named],
            _ => all,
        };
        var root = new RootCommand("Cairn, an S3-compatible, erasure-coded object store.");
        foreach (LazyCommand command in needed)
        {
            root.Add(command.Build());
        }

        HelpOption help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExamplesAction((HelpAction)help.Action!);
        return root;
    }

    private static LazyCommand[] ListCommands(IEnumerable<LazyCommand> nodeCommands) =>
    [
        .. nodeCommands,
        .. ObjectCommands.All,
        new("bench", BenchCommand.Build),
        new("admin", AdminCommand.Build),
        new("apply", ProvisioningCommands.BuildApply),
        new("export", ProvisioningCommands.BuildExport),
        new("backup", BackupCommand.Build),
        new("mirror", MirrorCommand.Build),
        new("sql", SqlCommand.Build),
        new("dev", DevCommand.Build) { NeedsLinux = true },
    ];
}
