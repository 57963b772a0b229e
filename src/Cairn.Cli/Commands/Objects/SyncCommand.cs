using System.CommandLine;
using Cairn.Cli.Transfers;
using Cairn.Client.Copying;

namespace Cairn.Cli.Commands.Objects;

/// <summary><c>cairn sync</c> and <c>cairn diff</c>, which both compare two trees.</summary>
internal static class SyncCommand
{
    public static Command BuildSync()
    {
        CommandExample[] examples =
        [
            new("Publish a website, and delete the pages that are gone", "cairn sync public s3://site --delete"),
            new("See what a download would change", "cairn sync s3://photos ~/Pictures --dry-run"),
        ];
        ObjectCommand command = new(
            new CommandWithExamples("sync", "Copies what is missing or has changed in a folder or a prefix.", examples)
            {
                Notes = OperandPair.Help,
            });
        Func<ObjectSession, Task<(Operand, Operand)>> readSides = AddSides(command);
        Option<bool> delete = command.AddFlag("--delete", "Delete what the source lacks from the target, unless anything has failed.");
        Option<bool> allowEmpty = command.AddFlag(DeletionGuard.EmptySourceOption, DeletionGuard.EmptySourceHelp);
        Func<ParseResult, SyncRule> readRule = AddRules(command);
        return command.WithChanges().WithTwoSides().WithDownloads().WithUploads().Build(async session =>
        {
            SyncRule rule = readRule(session.Parsed);
            (Operand source, Operand target) = await readSides(session);
            CopyOptions.Check(session.Options, source, target);
            await OperandPair.RefuseOverlapAsync(session, source, target);
            await PatternGuard.ApplyToTreesAsync(session, [source, target], deletes: session.Parsed.GetValue(delete));
            using ITree from = session.OpenTree(source);
            using ITree to = session.OpenTree(target, isTarget: true);
            TreeSync sync = new(from, to, session.Options, session.Report)
            {
                Deletes = session.Parsed.GetValue(delete),
                Guard = new DeletionGuard(session.Parsed.GetValue(allowEmpty)),
                Rule = rule,
            };
            await session.RunWithProgressAsync(() => sync.RunAsync(session.Token));
        });
    }

    public static Command BuildDiff()
    {
        CommandExample[] examples =
        [
            new("Check an upload", "cairn diff ~/Pictures s3://photos/2026"),
            new("Compare every byte with another server", "cairn diff s3://photos https://minio:9000/photos --download"),
        ];
        ObjectCommand command = new(
            new CommandWithExamples("diff", "Compares the names and contents below a prefix with a folder or another prefix.", examples)
            {
                Notes = $"{OperandPair.Help}\nThe exit code is 4 if the sides differ. Metadata and older versions are not compared.",
            });
        Func<ObjectSession, Task<(Operand, Operand)>> readSides = AddSides(command);
        Option<bool> download = command.AddFlag("--download", "Read and compare all bytes, even where the ETags match.");
        return command.WithJson().WithTwoSides().Build(async session =>
        {
            (Operand source, Operand target) = await readSides(session);
            await PatternGuard.ApplyToTreesAsync(session, [source, target], deletes: false);
            using ITree left = session.OpenTree(source);
            using ITree right = session.OpenTree(target);
            TreeComparison comparison =
                new(left, right, session.Options, session.Report) { TrustsETags = !session.Parsed.GetValue(download) };
            long names = 0;
            await session.RunWithProgressAsync(async () => names = await comparison.ReportDifferencesAsync(session.Token));
            if (names == 0 && session.Report.Failures == 0)
            {
                await EmptySource.ReportAsync(left, session.Report, isPrefixRequired: true, session.Token);
                await EmptySource.ReportAsync(right, session.Report, isPrefixRequired: true, session.Token);
            }

            string counts = $"{names:N0} compared, {session.Report.Results:N0} different";
            session.Report.Warn(session.Report.Failures > 0 ? "the comparison is incomplete" : counts);
            session.ExitCode = session.Report.Results > 0 ? ExitCodes.Findings : ExitCodes.Success;
        });
    }

    /// <summary>Adds the options that say which entries are current, and returns a function that reads them.</summary>
    private static Func<ParseResult, SyncRule> AddRules(ObjectCommand command)
    {
        Option<bool> checksum = command.AddFlag("--checksum", "Compare all content, even where the sizes and times show no change.");
        Option<bool> sizeOnly = command.AddFlag("--size-only", "Skip every entry that has the same size on both sides.");
        Option<bool> exactTimes = command.AddFlag("--exact-timestamps", "Download every object whose time differs from that of its file.");
        return parsed => (parsed.GetValue(checksum), parsed.GetValue(sizeOnly), parsed.GetValue(exactTimes)) switch
        {
            (true, false, false) => SyncRule.Content,
            (true, _, _) => throw new UsageException("--checksum cannot be combined with --size-only or --exact-timestamps; choose one"),

            // As in the AWS CLI, --exact-timestamps overrides --size-only.
            (_, _, true) => SyncRule.ExactTimes,
            (_, true, _) => SyncRule.Size,
            _ => SyncRule.TimesThenContent,
        };
    }

    /// <summary>Adds the two arguments, and returns a function that reads and checks them.</summary>
    private static Func<ObjectSession, Task<(Operand, Operand)>> AddSides(ObjectCommand command)
    {
        Argument<string> first = command.AddArgument<string>("SOURCE", "A folder, a bucket or a prefix.");
        Argument<string> second = command.AddArgument<string>("TARGET", "A folder, a bucket or a prefix.");
        return async session =>
        {
            var source = Operand.Parse(session.Parsed.GetRequiredValue(first));
            var target = Operand.Parse(session.Parsed.GetRequiredValue(second));
            OperandPair.RequireFolders(source, target);
            await session.ProbeAsync(source, target);
            return (source, target);
        };
    }
}
