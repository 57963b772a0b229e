using System.CommandLine;
using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Commands.Admin.Import;

/// <summary><c>cairn admin import</c>: takes over users, policies and settings of buckets that MinIO has exported.</summary>
internal static class ImportCommand
{
    public static Command Build()
    {
        const string anyNode = "--endpoint http://node1:9000";
        var command = new CommandWithExamples(
            "import",
            "Takes over what 'mc admin cluster iam export' and 'mc admin cluster bucket export' have written.",
            [
                new("Users, groups, policies and keys", $"cairn admin import old-iam-info.zip {anyNode}"),
                new("With buckets and their settings", $"cairn admin import old-iam-info.zip old-bucket-metadata.zip {anyNode}"),
            ])
        {
            Notes = """
                What is there already stays as it is, so the command can be run again. Each thing that cannot be taken over is listed with
                the reason, and the exit code is 4.
                The files hold secret keys: remove them afterwards.
                """,
        };
        var files = new Argument<string[]>("FILE")
        {
            Arity = ArgumentArity.OneOrMore,
            Description = "An archive that MinIO's client has written.",
        };
        command.Add(files);
        AdminAction.Set(command, "admin import", async (parsed, target, cancellationToken) =>
        {
            // All are read before anything is changed.
            ExportedFiles[] archives = [.. parsed.GetRequiredValue(files).Select(ExportedFiles.Read)];
            var report = new ImportReport(Console.Out);
            using var admin = new AdminClient(target);
            using var s3 = new S3Client(target);
            foreach (ExportedFiles archive in archives)
            {
                await (archive.HasIdentities
                    ? new IdentityImport(admin, report).RunAsync(archive, cancellationToken)
                    : new BucketImport(s3, admin, report).RunAsync(archive, cancellationToken));
            }

            return report.End();
        });
        return command;
    }
}
