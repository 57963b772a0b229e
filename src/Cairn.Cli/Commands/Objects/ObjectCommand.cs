using System.CommandLine;
using System.CommandLine.Parsing;
using Cairn.Cli.Output;
using Cairn.Cli.Transfers;

namespace Cairn.Cli.Commands.Objects;

/// <summary>Builds one object command: its shared options, and an action that turns failures into messages and exit codes.</summary>
internal sealed class ObjectCommand(CommandWithExamples command)
{
    private const int MaxConcurrency = 256;

    private Option<bool>? _json;
    private Option<bool>? _quiet;
    private Option<bool>? _dryRun;
    private Option<bool>? _followLinks;
    private Option<bool>? _noVerify;
    private Option<int>? _concurrency;
    private TargetOptions? _second;
    private HeaderOptions? _headers;

    public Option<bool> AddFlag(string name, string description, params string[] aliases)
    {
        Option<bool> flag = new(name, aliases) { Description = description, Arity = ArgumentArity.Zero };
        command.Add(flag);
        return flag;
    }

    public Option<int> AddNumber(string name, string unit, string description, int preset, (int Min, int Max) range)
    {
        Option<int> option = new(name) { Description = description, HelpName = unit, DefaultValueFactory = _ => preset };
        option.CustomParser = result =>
        {
            if (!int.TryParse(result.Tokens[0].Value, out int value) || value < range.Min || value > range.Max)
            {
                result.AddError($"{name}: expected a number from {range.Min} to {range.Max}");
            }

            return value;
        };
        command.Add(option);
        return option;
    }

    public Argument<T> AddArgument<T>(string name, string description, ArgumentArity? arity = null)
    {
        Argument<T> argument = new(name) { Description = description, Arity = arity ?? ArgumentArity.ExactlyOne };
        command.Add(argument);
        return argument;
    }

    public ObjectCommand WithJson()
    {
        _json = AddFlag("--json", "Print one JSON object per line.");
        return this;
    }

    /// <summary>Adds the options of a command that changes something.</summary>
    public ObjectCommand WithChanges()
    {
        _dryRun = AddFlag("--dry-run", "Show what would be done, and change nothing.", "--dryrun");
        _quiet = AddFlag("--quiet", "Print only errors.", "-q");
        return WithJson();
    }

    public ObjectCommand WithFilter()
    {
        command.Add(new Option<string[]>("--exclude") { HelpName = "pattern", Description = "Skip names that match, such as '*.tmp'." });
        command.Add(new Option<string[]>("--include")
        {
            HelpName = "pattern",
            Description = "Include names that match the pattern. If several patterns match a name, the last pattern decides.",
        });
        return this;
    }

    public ObjectCommand WithDownloads()
    {
        _noVerify = AddFlag("--no-verify", "Do not check downloads against their checksums or ETags.");
        return this;
    }

    public ObjectCommand WithUploads()
    {
        _headers = new HeaderOptions(command);
        return this;
    }

    /// <summary>Adds the options of a command that has a source and a target.</summary>
    public ObjectCommand WithTwoSides(bool canFollowLinks = true)
    {
        _followLinks = canFollowLinks ? AddFlag("--follow-symlinks", "Follow the symbolic links in a folder that is read.") : null;
        _concurrency = AddNumber(
            "--concurrency", "count", "The number of objects to handle at once.", TransferOptions.DefaultConcurrency, (1, MaxConcurrency));
        _second = new TargetOptions("The region for a source or target that is an HTTP URL (default: --region).");
        _second.AddTo(command);
        return WithFilter();
    }

    public Command Build(Func<ObjectSession, Task> action)
    {
        ConnectionOptions connection = new(command);
        command.SetAction((parsed, _) => RunAsync(parsed, connection, action));
        return command;
    }

    /// <summary>The parser groups values by option, so the order of the patterns is taken from its tokens.</summary>
    private static NameFilter ReadFilter(ParseResult parsed) => new(
    [
        .. parsed.Tokens.Zip(parsed.Tokens.Skip(1))
            .Where(pair => pair.First is { Type: TokenType.Option, Value: "--include" or "--exclude" })
            .Select(pair => (NameFilter.CheckPattern(pair.Second.Value), pair.First.Value == "--include")),
    ]);

    private async Task<int> RunAsync(ParseResult parsed, ConnectionOptions connection, Func<ObjectSession, Task> action)
    {
        // A command that only reads stops when its output is closed, as in "ls | head". One that changes something finishes its work.
        StreamWriter output = new(_dryRun is null ? DataOutput.Open() : Console.OpenStandardOutput(), bufferSize: 16 << 10);
        TransferReport report = new(command.Name, output, Console.Error)
        {
            IsJson = IsSet(_json),
            IsQuiet = IsSet(_quiet),
            IsDryRun = IsSet(_dryRun),
        };
        using StopSignals signals = new();
        using ObjectSession session = new(parsed, connection, _second, report, output, signals.Token);
        try
        {
            session.Options = new TransferOptions
            {
                Concurrency = _concurrency is null ? TransferOptions.DefaultConcurrency : parsed.GetValue(_concurrency),
                Filter = ReadFilter(parsed),
                Headers = _headers?.Read(parsed) ?? [],
                IsDryRun = IsSet(_dryRun),
                FollowsLinks = IsSet(_followLinks),
                VerifiesDownloads = !IsSet(_noVerify),
            };
            await action(session);
            await output.FlushAsync();
            report.Summarize();
            return report.Failures > 0 ? ExitCodes.Failure : session.ExitCode;
        }
        catch (IOException closed) when (TransferReport.IsOutputClosed(closed))
        {
            return ExitCodes.Failure;
        }
        catch (Exception failure) when (failure is UsageException || TransferReport.IsExpected(failure))
        {
            (int code, string message) = failure switch
            {
                _ when signals.Token.IsCancellationRequested => (ExitCodes.Interrupted, "interrupted"),
                UsageException => (ExitCodes.Usage, failure.Message),
                HttpRequestException => (ExitCodes.Unavailable, session.Describe(failure)),
                _ => (ExitCodes.Failure, session.Describe(failure)),
            };
            report.Warn(message);
            return code;
        }

        bool IsSet(Option<bool>? flag) => flag is not null && parsed.GetValue(flag);
    }
}
