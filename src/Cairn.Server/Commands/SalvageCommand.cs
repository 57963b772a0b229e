using System.CommandLine;
using Cairn.Cli;
using Cairn.Cli.Output;
using Cairn.Client.S3;
using Cairn.Drives.Os;
using Cairn.Objects.Salvage;
using Cairn.Server.Options;
using Cairn.Server.Salvage;

namespace Cairn.Server.Commands;

/// <summary><c>cairn salvage</c>: copies objects from the drives of a store that cannot run.</summary>
internal sealed class SalvageCommand
{
    private readonly Argument<string[]> _drives = new("drives")
    {
        Arity = ArgumentArity.OneOrMore,
        Description = "The directories of the drives, from any nodes and in any order; {1...4} stands for a range.",
    };

    private readonly Option<string> _to =
        Describe<string>("--to", "folder|url", "A new or empty folder, or the URL of an S3 server.");

    private readonly Option<bool> _dryRun = Describe<bool>("--dry-run", null, "Read and verify, but write nothing.");

    private readonly Option<string[]> _only =
        Describe<string[]>("--only", "bucket[/prefix]", "Salvage only these objects. Can be repeated.");

    private readonly Option<string[]> _masterKeys = Describe<string[]>(
        "--master-key-file",
        "file",
        "A file of master keys. Can be repeated. CAIRN_MASTER_KEY_FILE and CAIRN_MASTER_KEY are also read.");

    private readonly Option<string[]> _customerKeys =
        Describe<string[]>("--customer-key-file", "file", "A file of SSE-C keys in Base64, one in each line.");

    private readonly Option<string[]> _logs = Describe<string[]>(
        "--wal-dir", "directory", "A node's directory of write-ahead logs, if it has moved. Can be repeated.");

    private readonly Option<string> _prefix =
        Describe<string>("--bucket-prefix", "text", "Text to put before each bucket's name on the S3 server.");

    private readonly Option<bool> _json = Describe<bool>("--json", null, "Print one line of JSON for each version.");
    private readonly TargetOptions _target = new("The region of the S3 server. The default is us-east-1.");

    public static Command Build()
    {
        CommandWithExamples command = new(
            "salvage",
            "Copies every readable version from any set of drives, without a running store. The drives do not change.",
            [
                new("See what two drives still hold", "cairn salvage --dry-run /mnt/a /mnt/b"),
                new("Decrypt into a folder", "cairn salvage --to rescued --master-key-file keys /mnt/old{1...4}"),
                new("Copy one bucket to a server", "cairn salvage --to https://new:9000 --only photos /mnt/old{1...4}"),
            ])
        {
            Notes = $"The credentials for an S3 server come from {TargetOptions.KeyVariable} and "
                + $"{TargetOptions.SecretVariable}. The exit code is 0 if everything was salvaged, 4 if something is "
                + "unreadable, undecided or possibly missing, 3 if a drive is in use or none can be read, and 1 if the "
                + "target failed.",
        };
        new SalvageCommand().AddTo(command);
        return command;
    }

    private static Option<T> Describe<T>(string name, string? valueName, string description) =>
        new(name) { HelpName = valueName, Description = description };

    private void AddTo(Command command)
    {
        command.Add(_drives);
        Array.ForEach<Option>([_to, _dryRun, _only, _masterKeys, _customerKeys, _logs, _json, _prefix], command.Add);
        _target.AddTo(command);
        command.SetAction((parsed, _) => RunAsync(parsed));
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        using StopSignals signals = new();
        try
        {
            if (parsed.Tokens.Any(token => token.Value.Length == 0))
            {
                throw new InvalidDataException("An argument is empty. Check the variables in the command.");
            }

            if (!OfflineDrives.TryExpand(parsed.GetValue(_drives)!, "salvage", out List<string> drives))
            {
                return ExitCodes.Usage;
            }

            using ProgressLine progress = new(Console.Error, Console.IsErrorRedirected);
            SalvageReport report = new(Console.Out, parsed.GetValue(_json), progress);
            await using SalvageSession session = new(ReadOptions(parsed, drives), report);
            return await session.RunAsync(signals.Token);
        }
        catch (OperationCanceledException) when (signals.Token.IsCancellationRequested)
        {
            await Console.Error.WriteLineAsync("cairn salvage: The run was interrupted, so the target is incomplete.");
            return ExitCodes.Interrupted;
        }
        catch (Exception failure) when (failure is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"cairn salvage: {SafeText.Of(failure.Message)}");
            return failure switch
            {
                InvalidDataException => ExitCodes.Usage,
                DriveIoException => ExitCodes.Unavailable,
                _ => ExitCodes.Failure,
            };
        }
    }

    private SalvageOptions ReadOptions(ParseResult parsed, List<string> drives)
    {
        SalvageOptions options = new(drives, ReadKeys(parsed))
        {
            Only = parsed.GetValue(_only) ?? [],
            LogFolders = [.. (parsed.GetValue(_logs) ?? []).Select(Path.GetFullPath)],
            BucketPrefix = parsed.GetValue(_prefix) ?? "",
        };
        if (parsed.GetValue(_dryRun))
        {
            return options;
        }

        string to =
            parsed.GetValue(_to) ?? throw new InvalidDataException("Name a target with --to, or pass --dry-run.");
        return to.Contains("://", StringComparison.Ordinal)
            ? options with { Server = ReadServer(parsed, to) }
            : options with { Folder = Path.GetFullPath(to) };
    }

    private SalvageKeys ReadKeys(ParseResult parsed)
    {
        string?[] files = [.. parsed.GetValue(_masterKeys) ?? [], Find(ServerSettings.MasterKeyFile.EnvironmentName)];
        return SalvageKeyFiles.Read(
            files.OfType<string>(), Find(ServerSettings.MasterKey.EnvironmentName),
            parsed.GetValue(_customerKeys) ?? []);

        static string? Find(string name) =>
            Environment.GetEnvironmentVariable(name) is { Length: > 0 } set ? set : null;
    }

    private S3ClientOptions ReadServer(ParseResult parsed, string to)
    {
        if (!Uri.TryCreate(to, UriKind.Absolute, out Uri? url)
            || url is not { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" })
        {
            throw new InvalidDataException("--to needs a folder, or a URL without a bucket, such as https://new:9000.");
        }

        return _target.Read(parsed, url, "us-east-1") ?? throw new InvalidDataException(
            $"Set {TargetOptions.KeyVariable} and {TargetOptions.SecretVariable} to the credentials for the server.");
    }
}
