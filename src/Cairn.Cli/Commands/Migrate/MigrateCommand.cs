using System.CommandLine;
using Cairn.Cli.Commands.Admin;
using Cairn.Cli.Output;
using Cairn.Client.S3;
using Cairn.Migration;
using Cairn.Migration.Runs;
using Cairn.Migration.Servers;
using Cairn.Migration.Sources;

namespace Cairn.Cli.Commands.Migrate;

/// <summary><c>cairn migrate</c> copies another store into Cairn.</summary>
public static class MigrateCommand
{
    /// <param name="openDrives">Opens MinIO's drives, whose paths may contain ranges, or throws an InvalidDataException.</param>
    public static Command Build(Func<IReadOnlyList<string>, IMigrationSource> openDrives)
    {
        const string Target = "--endpoint http://new:9000";
        var command = new CommandWithExamples(
            "migrate",
            "Copies buckets, versions, settings and users from MinIO or another S3 server, and then compares both sides.",
            [
                new("Show what the run would do", $"cairn migrate http://old:9000 {Target} --dry-run"),
                new("Copy everything, or what changed since the last run", $"cairn migrate http://old:9000 {Target}"),
                new("Copy one bucket from Garage", $"cairn migrate http://old:3900 --source-region garage --bucket photos {Target}"),
                new("Read the drives of a stopped MinIO", $"cairn migrate '/mnt/minio{{1...4}}' {Target}"),
            ])
        {
            Notes = """
                Set SOURCE_ACCESS_KEY_ID and SOURCE_SECRET_ACCESS_KEY (and SOURCE_SESSION_TOKEN, if needed) for a source server.
                For drives, set MINIO_ROOT_USER, MINIO_ROOT_PASSWORD and MINIO_KMS_SECRET_KEY to the values that MinIO used.
                The source is never changed, and objects that clients wrote to Cairn are kept. To resume, run the command again.
                Once clients or administrators have changed Cairn, a run changes nothing unless you pass --after-switch.
                The exit code is 0 if everything arrived, 4 if the report lists problems, and 3 if the run could not continue.
                """,
        };
        var arguments = new MigrateArguments(command);
        AdminAction.SetInterruptible(command, "migrate", async (parsed, target, cancellationToken) =>
        {
            List<string> problems = [];
            MigrationOptions options = arguments.ReadOptions(parsed, problems);
            S3ClientOptions? server = arguments.ReadServer(parsed, target, problems);
            if (problems.Count > 0)
            {
                problems.ForEach(PrintError);
                return ExitCodes.Usage;
            }

            try
            {
                using S3Source? remote = server is null ? null : new S3Source(server, options);
                IMigrationSource source = remote ?? openDrives(parsed.GetRequiredValue(arguments.Source));
                using var output = new MigrationOutput(parsed.GetValue(arguments.Json));
                MigrationReport report = await Migrator.RunAsync(source, target, options, output, cancellationToken);
                output.WriteSummary(report, options.IsDryRun);
                return report is { ObjectProblems: 0, SettingProblems: 0 } ? ExitCodes.Success : ExitCodes.Findings;
            }
            catch (Exception failure) when (failure is IOException or InvalidDataException)
            {
                PrintError(failure.Message);
                PrintError("The migration is not complete. Fix the cause and run the command again. Finished copies are not repeated.");
                return ExitCodes.Unavailable;
            }
        });
        return command;
    }

    private static void PrintError(string message) => Console.Error.WriteLine($"cairn migrate: {SafeText.Of(message)}");
}
