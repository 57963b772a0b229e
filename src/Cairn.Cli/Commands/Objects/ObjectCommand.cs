using System.CommandLine;
using System.CommandLine.Parsing;
using Cairn.Cli.Credentials;
using Cairn.Cli.Output;
using Cairn.Cli.Transfers;

namespace Cairn.Cli.Commands.Objects;

/// <summary>Builds one object command: its shared options, and an action that turns failures into messages and exit codes.</summary>
internal sealed class ObjectCommand(CommandWithExamples command)
{
    private const int MaxConcurrency = 256;
    private const int MaxPageSize = 1000;
    private const string FollowLinks = "--follow-symlinks";
    private const string SkipLinks = "--no-follow-symlinks";

    private Option<bool>? _json;
    private Option<bool>? _quiet;
    private Option<bool>? _dryRun;
    private Option<bool>? _onlyErrors;
    private Option<bool>? _noProgress;
    private Option<bool>? _allowUnmatched;
    private Option<bool>? _noVerify;
    private Option<int>? _concurrency;
    private Option<int>? _pageSize;
    private TargetOptions? _second;
    private CopyOptions? _copies;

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

    public Option<string?> AddText(string name, string unit, string description)
    {
        Option<string?> option = new(name) { Description = description, HelpName = unit };
        command.Add(option);
        return option;
    }

    public Option<string?> AddChoice(string name, string description, string[] choices)
    {
        Option<string?> option = AddText(name, "value", description);
        option.Validators.Add(result =>
        {
            if (result.Tokens.Any(token => !choices.Contains(token.Value)))
            {
                result.AddError($"{name}: the supported values are {string.Join(", ", choices)}");
            }
        });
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
        _onlyErrors = AddFlag("--only-show-errors", "Print only errors, except in a dry run.");
        _noProgress = AddFlag("--no-progress", "Do not show the progress.");
        return WithJson();
    }

    public ObjectCommand WithPages()
    {
        _pageSize =
            AddNumber("--page-size", "count", "The keys in each page of a listing.", MaxPageSize, (1, int.MaxValue));
        return this;
    }

    public ObjectCommand WithFilter()
    {
        command.Add(new Option<string[]>("--exclude") { HelpName = "pattern", Description = "Skip names that match, such as '*.tmp'." });
        command.Add(new Option<string[]>("--include")
        {
            HelpName = "pattern",
            Description = "Include names that match the pattern. If several patterns match a name, the last pattern decides.",
        });
        _allowUnmatched =
            AddFlag(PatternGuard.AllowOption, "Accept patterns that cannot match a file, such as './tmp/'.");
        return WithPages();
    }

    public ObjectCommand WithDownloads()
    {
        _noVerify = AddFlag("--no-verify", "Do not check downloads against their checksums or ETags.");
        return this;
    }

    public ObjectCommand WithUploads()
    {
        _copies = new CopyOptions(this, command);
        return this;
    }

    /// <summary>Adds the options of a command that has a source and a target.</summary>
    public ObjectCommand WithTwoSides(bool canFollowLinks = true)
    {
        if (canFollowLinks)
        {
            AddFlag(FollowLinks, "Follow the symbolic links in a folder that is read.");
        }

        AddFlag(SkipLinks, "Skip symbolic links without a warning.");
        _concurrency = AddNumber(
            "--concurrency", "count", "The number of objects to handle at once.", TransferOptions.DefaultConcurrency, (1, MaxConcurrency));
        _second = new TargetOptions("The region for a source or target that is an HTTP URL (default: --region).");
        _second.AddTo(command);
        return WithFilter();
    }

    public Command Build(Func<ObjectSession, Task> action)
    {
        ConnectionOptions connection = new(command);
        AwsSyntax.AddIdleOptions(this);
        command.FindRefusal = AwsSyntax.FindRefusal;
        command.SetAction((parsed, _) => RunAsync(parsed, connection, action));
        return command;
    }

    /// <summary>The parser groups values by option, so the order of the patterns is taken from its tokens.</summary>
    private static NameFilter ReadFilter(ParseResult parsed) => new(
    [
        .. parsed.Tokens.Zip(parsed.Tokens.Skip(1))
            .Where(pair => pair.First is { Type: TokenType.Option, Value: "--include" or "--exclude" })
            .Select(pair => (pair.Second.Value, pair.First.Value == "--include")),
    ]);

    private static bool IsSet(ParseResult parsed, Option<bool>? flag) => flag is not null && parsed.GetValue(flag);

    private static void WarnOfUnusedSettings(AwsProfile profile, TransferReport report)
    {
        if (string.Join(", ", profile.TransferSettings) is { Length: > 0 } names)
        {
            report.Warn($"ignoring {names} in the AWS profile; --concurrency sets the speed");
        }
    }

    private TransferOptions ReadOptions(ParseResult parsed)
    {
        string? links = parsed.Tokens
            .LastOrDefault(token => token is { Type: TokenType.Option, Value: FollowLinks or SkipLinks })?.Value;
        TransferOptions options = new()
        {
            Concurrency = _concurrency is null ? TransferOptions.DefaultConcurrency : parsed.GetValue(_concurrency),
            PageSize = _pageSize is not null && parsed.GetValue(_pageSize) is < MaxPageSize and var size ? size : null,
            Filter = ReadFilter(parsed),
            IsDryRun = IsSet(parsed, _dryRun),
            FollowsLinks = links == FollowLinks,
            WarnsOfLinks = links != SkipLinks,
            VerifiesDownloads = !IsSet(parsed, _noVerify),
        };
        return _copies?.ApplyTo(options, parsed) ?? options;
    }

    private async Task<int> RunAsync(ParseResult parsed, ConnectionOptions connection, Func<ObjectSession, Task> action)
    {
        // A command that only reads stops when its output is closed, as in "ls | head". One that changes something finishes its work.
        StreamWriter output = new(_dryRun is null ? DataOutput.Open() : Console.OpenStandardOutput(), bufferSize: 16 << 10);
        TransferReport report = new(command.Name, output, Console.Error)
        {
            IsJson = IsSet(parsed, _json),
            IsQuiet = IsSet(parsed, _quiet) || (IsSet(parsed, _onlyErrors) && !IsSet(parsed, _dryRun)),
            HidesProgress = IsSet(parsed, _noProgress),
            IsDryRun = IsSet(parsed, _dryRun),
        };
        using StopSignals signals = new();
        using ObjectSession session = new(parsed, connection, _second, report, output, signals.Token)
        {
            AllowsUnmatchedPatterns = IsSet(parsed, _allowUnmatched),
        };
        try
        {
            session.Options = ReadOptions(parsed);
            if (_copies is not null && !report.IsQuiet)
            {
                WarnOfUnusedSettings(
                    connection.ReadProfile(parsed, Environment.GetEnvironmentVariable).Profile, report);
            }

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
    }
}
