using System.CommandLine;
using Cairn.Cli.Output;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Migration.Import;
using Cairn.Migration.Settings;

namespace Cairn.Cli.Commands.Admin.Import;

/// <summary><c>cairn admin import</c>: takes over users, policies and settings of buckets that MinIO has exported.</summary>
internal static class ImportCommand
{
    public static Command Build()
    {
        const string anyNode = "--endpoint http://node1:9000";
        var command = new CommandWithExamples(
            "import",
            "Imports the archives written by 'mc admin cluster iam export' and 'mc admin cluster bucket export'.",
            [
                new("Users, groups, policies and keys", $"cairn admin import old-iam-info.zip {anyNode}"),
                new("With buckets and their settings", $"cairn admin import old-iam-info.zip old-bucket-metadata.zip {anyNode}"),
            ])
        {
            Notes = """
                Existing items are not changed, and items that were removed from Cairn after an earlier import stay
                removed, so it is safe to run the command again. If an item cannot be imported, the command lists it
                with the reason, and the exit code is 4.
                The archives contain secret keys, so delete them afterward.
                """,
        };
        var files = new Argument<string[]>("FILE")
        {
            Arity = ArgumentArity.OneOrMore,
            Description = "An archive exported by MinIO's client.",
        };
        var afterSwitch = new Option<bool>("--after-switch")
        {
            Description = "Also import what was removed from Cairn after an earlier import, and add settings to "
                + "Cairn's own buckets.",
        };
        command.Add(files);
        command.Add(afterSwitch);
        AdminAction.Set(command, "admin import", async (parsed, target, cancellationToken) =>
        {
            // All are read before anything is changed.
            ExportedFiles[] archives = [.. parsed.GetRequiredValue(files).Select(ExportedFiles.Read)];
            var report = new ImportReport(Print) { AllowsRunAfterSwitch = parsed.GetValue(afterSwitch) };
            using var admin = new AdminClient(target);
            using var s3 = new S3Client(target);
            foreach (ExportedFiles archive in archives)
            {
                if (archive.HasIdentities)
                {
                    ExportedFiles identities = DisabledGroups.Apply(archive, note => Print(ImportOutcome.Note, "", note));
                    await new IdentityImport(target, admin, report).RunAsync(identities, cancellationToken);
                }
                else
                {
                    await new BucketImport(s3, admin, report).RunAsync(archive, cancellationToken);
                }
            }

            Console.WriteLine($"{report.Imported} imported, {report.Refused} refused");
            return report.Refused == 0 ? ExitCodes.Success : ExitCodes.Findings;
        });
        return command;
    }

    private static void Print(ImportOutcome outcome, string name, string text)
    {
        string label = outcome == ImportOutcome.Refused ? "REFUSED" : outcome.ToString().ToLowerInvariant();
        Console.WriteLine($"{label,-8} {SafeText.Of(name.Length > 0 && text.Length > 0 ? $"{name}: {text}" : name + text)}");
    }
}
