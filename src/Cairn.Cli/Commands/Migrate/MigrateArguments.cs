using System.CommandLine;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Migration.Runs;

namespace Cairn.Cli.Commands.Migrate;

/// <summary>Declares and validates the command line of <c>cairn migrate</c>.</summary>
internal sealed class MigrateArguments
{
    /// <summary>Each key in progress holds a few connections, and many systems allow a process 1,024 open files.</summary>
    private const int MaxConcurrency = 256;

    private readonly Option<string[]> _buckets = new("--bucket")
    {
        HelpName = "name",
        Description = "Migrate only this bucket. Can be repeated.",
    };

    private readonly Option<string> _rules = new Option<string>("--rules")
    {
        Description = "When to apply lifecycle rules, default retention, quotas and event rules. With auto, a bucket gets them once "
            + "its objects are equal on both sides.",
        DefaultValueFactory = _ => "auto",
    }.AcceptOnlyFromAmong("auto", "always", "never");

    private readonly Option<int> _concurrency = new("--concurrency")
    {
        HelpName = "count",
        Description = "The number of objects to copy at once.",
        DefaultValueFactory = _ => new MigrationOptions().Concurrency,
    };

    private readonly Option<string> _region = new("--source-region")
    {
        HelpName = "name",
        Description = "The region used to sign requests to the source.",
        DefaultValueFactory = _ => "us-east-1",
    };

    private readonly Option<bool> _insecure = Flag("--source-insecure", "Accept any TLS certificate from the source.");
    private readonly Option<bool> _dryRun = Flag("--dry-run", "Report what the run would do, and change nothing.");
    private readonly Option<bool> _content = Flag("--compare-content", "Also download every version from both sides to compare it.");
    private readonly Option<bool> _noDelete = Flag("--no-delete", "Keep the copies of versions that were deleted from the source.");
    private readonly Option<bool> _noIdentities = Flag("--no-identities", "Do not copy users, groups, policies and access keys.");
    private readonly Option<bool> _overwrite = Flag("--overwrite-settings", "Replace bucket settings that have another value in Cairn.");
    private readonly Option<bool> _ignoreETags = Flag("--ignore-etags", "Copy content even if it does not match the source's ETag.");
    private readonly Option<bool> _emptySource = Flag(DeletionGuard.EmptySourceOption, DeletionGuard.EmptySourceHelp);

    private readonly Option<bool> _afterSwitch = Flag(
        "--after-switch",
        "Run although Cairn is in use. This brings back objects, settings and access keys that were removed there.");

    public MigrateArguments(Command command)
    {
        command.Add(Source);
        Option[] options =
        [
            _dryRun, _buckets, _rules, _content, _noDelete, _emptySource, _afterSwitch, _noIdentities, _overwrite,
            _ignoreETags, _concurrency, _region, _insecure,
        ];
        Array.ForEach([.. options, Json], command.Add);
    }

    public Argument<string[]> Source { get; } = new("SOURCE")
    {
        Arity = ArgumentArity.OneOrMore,
        Description = "The URL of an S3 server, or the paths of all drives of a stopped MinIO.",
    };

    public Option<bool> Json { get; } = Flag("--json", "Print the plan, every finding and the summary as JSON, one object per line.");

    public MigrationOptions ReadOptions(ParseResult parsed, List<string> problems)
    {
        if (parsed.GetValue(_concurrency) is < 1 or > MaxConcurrency)
        {
            problems.Add($"{_concurrency.Name}: expected a number from 1 to {MaxConcurrency}");
        }

        return new MigrationOptions
        {
            Buckets = parsed.GetValue(_buckets) ?? [],
            Concurrency = parsed.GetValue(_concurrency),
            Rules = Enum.Parse<RuleActivation>(parsed.GetRequiredValue(_rules), ignoreCase: true),
            IsDryRun = parsed.GetValue(_dryRun),
            ComparesContent = parsed.GetValue(_content),
            Deletes = !parsed.GetValue(_noDelete),
            Guard = new DeletionGuard(parsed.GetValue(_emptySource)),
            AllowsRunAfterSwitch = parsed.GetValue(_afterSwitch),
            CopiesIdentities = !parsed.GetValue(_noIdentities),
            OverwritesSettings = parsed.GetValue(_overwrite),
            ChecksETags = !parsed.GetValue(_ignoreETags),
        };
    }

    /// <summary>Returns null if the source is a list of drives or is not valid.</summary>
    public S3ClientOptions? ReadServer(ParseResult parsed, S3ClientOptions target, List<string> problems)
    {
        string[] sources = parsed.GetRequiredValue(Source);
        if (!sources.Any(source => source.Contains("://", StringComparison.Ordinal)))
        {
            return null;
        }

        if (sources.Length > 1 || !Uri.TryCreate(sources[0], UriKind.Absolute, out Uri? url)
            || url is not { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" })
        {
            problems.Add("SOURCE: expected one URL such as http://old:9000, without credentials or a path; select buckets with --bucket");
            return null;
        }

        if (url == target.Endpoint)
        {
            problems.Add($"--endpoint: the source and the target are both {url}; set this option to the URL of Cairn");
        }

        return new S3ClientOptions
        {
            Endpoint = url,
            AccessKey = Require("SOURCE_ACCESS_KEY_ID", "access key"),
            SecretKey = Require("SOURCE_SECRET_ACCESS_KEY", "secret key"),
            SessionToken = Environment.GetEnvironmentVariable("SOURCE_SESSION_TOKEN") is { Length: > 0 } token ? token : null,
            Region = parsed.GetRequiredValue(_region),
            AcceptsAnyCertificate = parsed.GetValue(_insecure),
        };

        string Require(string variable, string meaning)
        {
            string value = Environment.GetEnvironmentVariable(variable) ?? "";
            if (value.Length == 0)
            {
                problems.Add($"{variable}: set this variable to the {meaning} of the source");
            }

            return value;
        }
    }

    private static Option<bool> Flag(string name, string description) => new(name) { Description = description };
}
