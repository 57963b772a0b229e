using System.CommandLine;
using Cairn.Admin.Sites;
using Cairn.Cli;
using Cairn.Cli.Input;
using Cairn.Primitives.Settings;
using Cairn.Server.Lifecycle;
using Cairn.Server.Options;
using Cairn.TablesApi.Configuration;

namespace Cairn.Server.Commands;

/// <summary><c>cairn server</c>: reads and checks the options, then runs a node until it is told to stop.</summary>
internal static class ServerCommand
{
    private static readonly List<string> Unreadable = [];

    public static readonly Dictionary<string, string> Variables =
        MinioStart.ReadVariables(Environment.GetEnvironmentVariables(), Unreadable);

    public static Command Build()
    {
        var command = new CommandWithExamples(
            "server",
            "Runs a node on local drives.",
            [
                new("Four drives; the data survives the loss of any two", "cairn server /mnt/drive{1...4}"),
                new("Write-ahead logs on a faster device", "cairn server --wal-dir /nvme/wal /mnt/drive{01...12}"),
                new("Listen on one address only", "cairn server --address 127.0.0.1:9000 /srv/cairn/drive{1...4}"),
                new("4 data and 2 parity shards instead of 3 and 3", "cairn server --storage-class-standard EC:2 /mnt/drive{1...6}"),
                new(
                    "Serve bucket.s3.example.com as well as s3.example.com/bucket",
                    "cairn server --domain s3.example.com --certs-dir /etc/cairn/certs /mnt/drive{1...4}"),
            ])
        {
            FindRefusal = MinioStart.FindRefusal,
            Notes = """
                Every option has an environment variable: --wal-dir is CAIRN_WAL_DIR. A flag overrides its variable. If a
                directory name begins with a dash, write it as ./-name.

                The root credential comes from CAIRN_ROOT_USER and CAIRN_ROOT_PASSWORD, or from the files named by
                CAIRN_ROOT_USER_FILE and CAIRN_ROOT_PASSWORD_FILE. If none is set, the node generates a credential at its
                first start, shows it once and saves it in the credentials file.

                MinIO's --quiet, --json, --anonymous, --compat, --no-compat, -C and -S are accepted, and so are
                MINIO_OPTS and MINIO_CONFIG_ENV_FILE.

                SIGTERM or Ctrl+C lets requests in flight finish. A second signal stops the node immediately.
                """,
        };
        var drives = new Argument<string[]>("drives")
        {
            Arity = ArgumentArity.ZeroOrMore,
            Description = $"{ServerSettings.Drives.Description} Environment: {ServerSettings.Drives.EnvironmentName}.",
        };
        command.Add(drives);
        SettingFlags flags = new(command, ServerSettings.All.Concat(TableServiceSettings.Of(isOwnProcess: false)));
        command.SetAction((parsed, _) => RunAsync(
            ServerOptions.Read(parsed.GetValue(drives) ?? [], flags.Bind(parsed), Variables.GetValueOrDefault, Variables.Keys),
            TableServiceSettings.Read(flags.Bind(parsed), Variables, isOwnProcess: false, out IReadOnlyList<string> problems),
            problems));
        return command;
    }

    private static async Task<int> RunAsync(ServerOptions options, ServiceModel tables, IReadOnlyList<string> ofTables)
    {
        UnknownVariables unknown = UnknownVariables.Find(Variables, ServerSettings.FindKnown(Variables.Keys));
        ofTables = tables.IsEnabled == false ? [] : ofTables;
        string[] problems =
            [.. Unreadable, .. ServerOptionsValidator.Validate(options, out ServerModel? model), .. ofTables, .. unknown.Refused];
        if (model is null || problems.Length > 0)
        {
            foreach (string problem in problems)
            {
                await Console.Error.WriteLineAsync($"cairn server: {problem}");
            }

            return ExitCodes.Usage;
        }

        model = model with { Tables = tables.IsEnabled ?? !model.Topology.IsDistributed ? tables : null };
        model = model with { S3 = model.S3 with { TablesBucket = tables.Bucket } };

        // Tables have one writer for each file, which two sites cannot promise.
        SiteModel? site = model.Site is { } given ? given with { Options = given.Options with { LocalBuckets = [tables.Bucket] } } : null;
        string[] told =
        [
            .. unknown.Ignored,
            .. site is null ? [] : SiteSettings.Warn(site, model.RootCredential is not null),
            .. SiteSettings.FindIneffective(options, Variables, isSite: site is not null),
            .. model.Tables is null ? MinIODBConfiguration.DescribeUnused(Variables) : [],
        ];
        return await NodeProcess.RunAsync(model with { Site = site, Ignored = told, Settings = options.Reports });
    }
}
